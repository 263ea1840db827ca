package expression

import (
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"regexp"
	"strconv"
	"strings"
)

// formatItem matches the text between the braces of a .NET format item: index[,width][:format].
var formatItem = regexp.MustCompile(`(?s)^(\d{1,6}) *(?:, *(-?\d{1,6}) *)?(?::(.*))?$`)

// formatArgument returns the text for one format item. Formats apply only to numbers.
func formatArgument(item string, args []any) (string, error) {
	parts := formatItem.FindStringSubmatch(item)
	if parts == nil {
		return "", expects("format items such as {0} or {0:N2}, not '{" + shorten(item) + "}'")
	}
	index, _ := strconv.Atoi(parts[1])
	width, _ := strconv.Atoi(parts[2]) // zero if there is none
	if index >= len(args) {
		return "", expects("a value for each place in braces")
	}
	value := rendered(args[index])
	switch v := args[index].(type) {
	case []any, *Object:
		value = strings.ReplaceAll(value, `"`, "'")
	case int64, json.Number:
		var ok bool
		if value, ok = formatNumber(v, parts[3]); !ok {
			return "", expects("a format that is valid for the number, not '" + shorten(parts[3]) + "'")
		}
	}
	return fmt.Sprintf("%*s", width, value), nil
}

// standardNumberFormat matches a letter and an optional precision, such as N2.
var standardNumberFormat = regexp.MustCompile(`^([A-Za-z])(\d*)$`)

// longestNumberFormat limits the precision of a standard format and the length of a custom format.
const longestNumberFormat = 999

// formatNumber applies a .NET numeric format with US English separators.
func formatNumber(v any, format string) (string, bool) {
	number := numberOf(v)
	if number == nil || len(format) > longestNumberFormat {
		return "", false
	}
	if format == "" {
		format = "G"
	}
	parts := standardNumberFormat.FindStringSubmatch(format)
	if parts == nil {
		return formatCustomNumber(number, format), true
	}
	digits, err := strconv.Atoi("0" + parts[2])
	if err != nil || digits > longestNumberFormat {
		return "", false
	}
	precision := func(fallback int) int {
		if parts[2] == "" {
			return fallback
		}
		return digits
	}
	sign := ""
	if number.Signbit() {
		sign = "-"
	}
	number.Abs(number)
	integer, isInteger := v.(int64)
	switch letter := parts[1]; strings.ToUpper(letter) {
	case "D":
		return fmt.Sprintf("%.*d", max(digits, 1), integer), isInteger
	case "X":
		return fmt.Sprintf("%0*"+letter, digits, uint64(integer)), isInteger
	case "F":
		return sign + number.Text('f', precision(2)), true
	case "N":
		return sign + groupThousands(number.Text('f', precision(2))), true
	case "C":
		return sign + "$" + groupThousands(number.Text('f', precision(2))), true
	case "P":
		return sign + groupThousands(number.Mul(number, big.NewFloat(100)).Text('f', precision(2))) + "%", true
	case "E":
		mantissa, exponent, _ := strings.Cut(number.Text('e', precision(6)), "e")
		return fmt.Sprintf("%s%s%s%s%03s", sign, mantissa, letter, exponent[:1], exponent[1:]), true
	case "G", "R":
		if digits == 0 {
			return sign + number.Text('f', -1), true
		}
		if letter == "g" {
			return sign + number.Text('g', digits), true
		}
		return sign + number.Text('G', digits), true
	}
	return "", false
}

// numberOf converts a number without loss. It returns nil for other values and for a float that
// is out of range.
func numberOf(v any) *big.Float {
	switch v := v.(type) {
	case int64:
		return new(big.Float).SetInt64(v)
	case json.Number:
		if f, err := v.Float64(); err == nil && !math.IsInf(100*f, 0) {
			return big.NewFloat(f)
		}
	}
	return nil
}

// groupThousands inserts commas into the integer part of an unsigned number.
func groupThousands(number string) string {
	whole, _, _ := strings.Cut(number, ".")
	for i := len(whole) - 3; i > 0; i -= 3 {
		number = number[:i] + "," + number[i:]
	}
	return number
}

// formatCustomNumber applies a custom format such as 000 or #,##0.00. Semicolons separate
// optional formats for negative numbers and for zero.
func formatCustomNumber(number *big.Float, format string) string {
	sections, sign := strings.Split(format, ";"), ""
	switch format = sections[0]; {
	case number.Sign() < 0 && len(sections) > 1 && sections[1] != "":
		format = sections[1]
	case number.Sign() < 0:
		sign = "-"
	case number.Sign() == 0 && len(sections) > 2:
		format = sections[2]
	}
	exact, _ := new(big.Rat).SetString(number.Abs(number).Text('f', -1))
	if strings.Contains(format, "%") {
		exact.Mul(exact, big.NewRat(100, 1))
	}
	wholeFormat, fractionFormat, _ := strings.Cut(format, ".")
	places := digitPlaceholders(fractionFormat)
	whole, fraction, _ := strings.Cut(exact.FloatString(len(places)), ".")

	required := strings.LastIndexByte(places, '0') + 1
	fraction = fraction[:max(required, len(strings.TrimRight(fraction, "0")))]
	point := ""
	if fraction != "" {
		point = "."
	}

	places = digitPlaceholders(wholeFormat)
	whole = strings.TrimLeft(whole, "0")
	whole = strings.Repeat("0", max(0, len(strings.TrimLeft(places, "#"))-len(whole))) + whole
	if strings.Contains(wholeFormat, ",") {
		whole, wholeFormat = groupThousands(whole), strings.ReplaceAll(wholeFormat, ",", "")
	}
	return sign + fillPlaceholders(wholeFormat, whole, len(whole)-len(places)) + point + fillPlaceholders(fractionFormat, fraction, 0)
}

// digitPlaceholders returns the 0 and # characters of a custom format.
func digitPlaceholders(format string) string {
	return strings.Map(func(r rune) rune {
		if r == '0' || r == '#' {
			return r
		}
		return -1
	}, format)
}

// fillPlaceholders replaces each placeholder with a digit. The first placeholder also takes the
// surplus digits. A negative surplus is the number of leading placeholders that stay empty.
func fillPlaceholders(format, digits string, surplus int) string {
	var out strings.Builder
	for _, r := range format {
		switch {
		case r == '\'' || r == '"' || r == '\\':
		case r != '0' && r != '#':
			out.WriteRune(r)
		case surplus < 0:
			surplus++
		default:
			n := min(1+surplus, len(digits))
			out.WriteString(digits[:n])
			digits, surplus = digits[n:], 0
		}
	}
	return out.String()
}
