package expression

import (
	"fmt"
	"strings"
	"time"
)

// standardTimeFormats maps .NET's standard formats to custom formats of the invariant culture.
var standardTimeFormats = map[string]string{
	"d": "MM/dd/yyyy", "D": "dddd, dd MMMM yyyy", "f": "dddd, dd MMMM yyyy HH:mm", "F": "dddd, dd MMMM yyyy HH:mm:ss",
	"g": "MM/dd/yyyy HH:mm", "G": "MM/dd/yyyy HH:mm:ss", "m": "MMMM dd", "M": "MMMM dd", "y": "yyyy MMMM", "Y": "yyyy MMMM",
	"o": "yyyy-MM-ddTHH:mm:ss.fffffffK", "O": "yyyy-MM-ddTHH:mm:ss.fffffffK", "s": "yyyy-MM-ddTHH:mm:ss", "t": "HH:mm", "T": "HH:mm:ss",
	"r": "ddd, dd MMM yyyy HH:mm:ss 'GMT'", "R": "ddd, dd MMM yyyy HH:mm:ss 'GMT'",
	"u": "yyyy-MM-dd HH:mm:ssZ", "U": "dddd, dd MMMM yyyy HH:mm:ss", "": "MM/dd/yyyy HH:mm:ss",
}

// timeSpecifiers maps each letter of a custom format to Go layouts, by the number of times that
// the letter is repeated. The last layout also applies to longer runs.
var timeSpecifiers = map[byte][]string{
	'y': {"06", "06", "2006"}, 'M': {"1", "01", "Jan", "January"}, 'd': {"2", "02", "Mon", "Monday"},
	'H': {"15"}, 'h': {"3", "03"}, 'm': {"4", "04"}, 's': {"5", "05"}, 't': {"PM"}, 'z': {"-07", "-07", "-07:00"},
}

// FormatTime formats t in UTC with a .NET format. It returns an [Error] if the format is invalid.
func (e *Evaluator) FormatTime(t time.Time, format string) (any, error) {
	return e.formatTime(t.UTC(), format, "Z")
}

// formatTime formats t. zone is the Go layout for the specifier K.
func (e *Evaluator) formatTime(t time.Time, format, zone string) (any, error) {
	if e.Legacy {
		return legacyFormatTime(t, format), nil
	}
	if len(format) <= 1 {
		if strings.Contains("rRuU", format) {
			t = t.UTC()
		}
		standard, ok := standardTimeFormats[format]
		if !ok {
			return nil, Errorf("The date and time format '%s' is not valid.", format)
		}
		format = standard
	}
	var out []byte
	for format != "" {
		letter, n := format[0], 1
		layouts := timeSpecifiers[letter]
		for (layouts != nil || letter == 'f' || letter == 'F') && n < len(format) && format[n] == letter {
			n++
		}
		switch {
		case layouts != nil:
			out = append(out, timeField(t, letter, n, layouts)...)
		case letter == 'f' || letter == 'F':
			digits := fmt.Sprintf("%09d", t.Nanosecond())[:min(n, 7)]
			if letter == 'F' {
				digits = strings.TrimRight(digits, "0")
			}
			if last := len(out) - 1; digits == "" && last >= 0 && out[last] == '.' {
				out = out[:last]
			}
			out = append(out, digits...)
		case letter == 'K':
			out = t.AppendFormat(out, zone)
		case letter == '\'' || letter == '"':
			literal, rest, _ := strings.Cut(format[1:], format[:1])
			out, n = append(out, literal...), len(format)-len(rest)
		case letter == '\\' && len(format) > 1:
			out, n = append(out, format[1]), 2
		case letter != '%': // which only marks a single letter as a custom format
			out = append(out, letter)
		}
		format = format[n:]
	}
	return string(out), nil
}

// timeField formats a specifier that consists of n times the same letter.
func timeField(t time.Time, letter byte, n int, layouts []string) string {
	field := t.Format(layouts[min(n, len(layouts))-1])
	if n > 1 {
		return field
	}
	switch letter {
	case 't':
		return field[:1]
	case 'y', 'H':
		return strings.TrimPrefix(field, "0")
	case 'z':
		return field[:1] + strings.TrimPrefix(field[1:], "0")
	}
	return field
}
