package expression

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// A state file is loaded by replaying its deployments, which must create the same resources as
// they did originally. The code in this file, and each branch on Evaluator.Legacy, reproduces
// results that differ from Azure's for that purpose. Do not correct them.

// missingInLegacy are the functions that fail as not simulated.
var missingInLegacy = []string{"base64tojson", "datauri", "datauritostring", "distinct", "float", "like", "uri", "uricomponenttostring"}

func (e *Evaluator) legacyMerge(a, b *Object) (*Object, error) {
	if err := e.charge(4 * cost * len(a.names)); err != nil {
		return nil, err
	}
	out := a.Without()
	for _, name := range b.names {
		v := b.members[name]
		inner, both := v.(*Object)
		if old, ok := out.members[name].(*Object); ok && both {
			joined, err := e.legacyMerge(old, inner)
			if err != nil {
				return nil, err
			}
			v = joined
		}
		out.Set(name, v)
	}
	return out, nil
}

func legacyFormatArgument(place string, args []any) (string, error) {
	index, how, formatted := strings.Cut(place, ":")
	n, err := strconv.Atoi(strings.TrimSpace(index))
	if err != nil || n < 0 {
		return "", &NotSimulatedError{"The format '{" + shorten(place) + "}'"}
	}
	if n >= len(args) {
		return "", expects("a value for each place in braces")
	}
	value := rendered(args[n])
	if !formatted {
		return value, nil
	}
	digits, err := strconv.Atoi("0" + strings.TrimLeft(how, "dD"))
	number, ok := args[n].(int64)
	if !ok || err != nil || !strings.HasPrefix(strings.ToUpper(how), "D") || digits > 99 || number < 0 {
		return "", &NotSimulatedError{"The format '{" + shorten(place) + "}'"}
	}
	return strings.Repeat("0", max(0, digits-len(value))) + value, nil
}

func legacyTryGet(args []any) (any, error) {
	v := args[0]
	for _, key := range args[1:] {
		switch key := key.(type) {
		case string:
			object, _ := v.(*Object)
			v, _ = object.Find(key)
		case int64:
			list, _ := v.([]any)
			if key < 0 || key >= int64(len(list)) {
				return nil, nil
			}
			v = list[key]
		default:
			return nil, expects("names and indexes")
		}
	}
	return v, nil
}

var legacyStandardFormats = map[string]string{
	"d": "01/02/2006", "o": "2006-01-02T15:04:05.0000000Z", "O": "2006-01-02T15:04:05.0000000Z", "s": "2006-01-02T15:04:05",
	"u": "2006-01-02 15:04:05Z", "R": "Mon, 02 Jan 2006 15:04:05 GMT", "r": "Mon, 02 Jan 2006 15:04:05 GMT",
}

var legacyCustomFormats = strings.NewReplacer(
	"yyyy", "2006", "yy", "06", "MMMM", "January", "MMM", "Jan", "MM", "01", "M", "1", "dddd", "Monday", "ddd", "Mon", "dd", "02", "d", "2",
	"HH", "15", "hh", "03", "h", "3", "mm", "04", "m", "4", "ss", "05", "s", "5", "fffffff", "0000000", "fff", "000", "tt", "PM", "'", "",
)

func legacyFormatTime(t time.Time, format string) string {
	if standard := legacyStandardFormats[format]; standard != "" {
		return t.UTC().Format(standard)
	}
	return t.UTC().Format(legacyCustomFormats.Replace(format))
}

var legacyTimeLayouts = []string{time.RFC3339Nano, "20060102T150405Z", "2006-01-02 15:04:05Z", "2006-01-02T15:04:05", time.DateOnly}

var legacyDuration = regexp.MustCompile(`^(-?)P(?:(\d+)Y)?(?:(\d+)M)?(?:(\d+)W)?(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)S)?)?$`)

func legacyAddDuration(t time.Time, duration string) (time.Time, bool) {
	parts := legacyDuration.FindStringSubmatch(duration)
	if parts == nil {
		return t, false
	}
	const day = 24 * time.Hour
	sum := time.Duration(0)
	for i, unit := range []time.Duration{365 * day, 30 * day, 7 * day, day, time.Hour, time.Minute, time.Second} {
		n, _ := strconv.Atoi(parts[i+2]) // "" is 0
		sum += time.Duration(n) * unit
	}
	if parts[1] == "-" {
		sum = -sum
	}
	return t.Add(sum), true
}
