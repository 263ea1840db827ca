package expression

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// defaultTimeFormat is the format of dateTimeAdd and dateTimeFromEpoch (recorded).
const defaultTimeFormat = "yyyy-MM-ddTHH:mm:ssZ"

// timeLayouts are the accepted forms of a time argument. A time without an offset is in UTC.
var timeLayouts = []string{
	time.RFC3339Nano, "20060102T150405Z", "2006-01-02 15:04:05Z07:00", "2006-01-02T15:04:05", time.DateTime, "2006-01-02T15:04Z07:00", "2006-01-02T15:04", time.DateOnly,
	"1/2/2006", "1/2/2006 15:04:05", "1/2/2006 3:04:05 PM", "Mon, 02 Jan 2006 15:04:05 GMT",
}

func (e *Evaluator) timeOf(v any) (time.Time, error) {
	s, _ := v.(string)
	layouts := timeLayouts
	if e.Legacy {
		layouts = legacyTimeLayouts
	}
	for _, layout := range layouts {
		if t, err := time.ParseInLocation(layout, s, time.UTC); err == nil {
			return t, nil
		}
	}
	return time.Time{}, expects("a time, not '" + shorten(s) + "'")
}

// isoDuration matches an ISO 8601 duration such as P1Y2M3DT4H5M6.5S. Azure does not accept weeks.
var isoDuration = regexp.MustCompile(`^(-?)P(?:(\d{1,9})Y)?(?:(\d{1,9})M)?(?:(\d{1,9})D)?(?:T(?:(\d{1,9})H)?(?:(\d{1,9})M)?(?:(\d{1,10})(\.\d+)?S)?)?$`)

// addDuration adds an ISO 8601 duration to t. A year has 365 days and a month has 30 days
// (documented), but 12 months count as a year. It reports false if the duration is invalid or the
// result is outside the years 1 to 9999.
func addDuration(t time.Time, duration string) (time.Time, bool) {
	parts := isoDuration.FindStringSubmatch(duration)
	if parts == nil || strings.HasSuffix(duration, "P") || strings.HasSuffix(duration, "T") {
		return t, false
	}
	number := func(i int) int64 {
		n, _ := strconv.ParseInt(parts[i], 10, 64) // zero if the part is absent
		return n
	}
	days := (number(2)+number(3)/12)*365 + number(3)%12*30 + number(4)
	seconds := ((days*24+number(5))*60+number(6))*60 + number(7)
	fraction, _ := time.ParseDuration("0" + parts[8] + "s")
	if parts[1] == "-" {
		seconds, fraction = -seconds, -fraction
	}
	t = time.Unix(t.Unix()+seconds, int64(t.Nanosecond())).Add(fraction).In(t.Location())
	return t, t.Year() >= 1 && t.Year() <= 9999
}

func dateTimeAdd(e *Evaluator, args []any) (any, error) {
	t, err := e.timeOf(args[0])
	if err != nil {
		return nil, err
	}
	add := addDuration
	if e.Legacy {
		add = legacyAddDuration
	}
	duration, _ := args[1].(string)
	t, ok := add(t, duration)
	if !ok {
		return nil, expects("a duration such as PT1H, not '" + shorten(duration) + "'")
	}
	format := defaultTimeFormat
	if len(args) == 3 {
		format, _ = args[2].(string)
	}
	return e.formatTime(t, format, "-07:00")
}

func dateTimeToEpoch(e *Evaluator, args []any) (any, error) {
	t, err := e.timeOf(args[0])
	return t.Unix(), err
}

func dateTimeFromEpoch(e *Evaluator, args []any) (any, error) {
	seconds, ok := args[0].(int64)
	if !ok {
		return nil, expects("a number of seconds")
	}
	return e.FormatTime(time.Unix(seconds, 0), defaultTimeFormat)
}
