package expression

import (
	"cmp"
	"encoding/json"
	"math"
	"strconv"
	"strings"
)

func toBool(e *Evaluator, args []any) (any, error) {
	switch v := args[0].(type) {
	case bool:
		return v, nil
	case int64:
		return v != 0, nil
	case string:
		if !e.Legacy {
			v = strings.TrimSpace(v)
		}
		switch {
		case strings.EqualFold(v, "true"), v == "1" && e.Legacy:
			return true, nil
		case strings.EqualFold(v, "false"), v == "0" && e.Legacy:
			return false, nil
		}
	}
	return nil, expects("a boolean, an integer or a string with true or false")
}

func toInt(_ *Evaluator, args []any) (any, error) {
	switch v := args[0].(type) {
	case int64:
		return v, nil
	case string:
		if n, err := strconv.ParseInt(strings.TrimSpace(v), 10, 64); err == nil {
			return n, nil
		}
	}
	return nil, expects("an integer or a string with one")
}

func toFloat(_ *Evaluator, args []any) (any, error) {
	s, _ := text(args[0])
	f, err := strconv.ParseFloat(strings.TrimSpace(s), 64)
	if err != nil || math.IsInf(f, 0) || math.IsNaN(f) {
		return nil, expects("a number or a string that contains a number")
	}
	return floatValue(f), nil
}

// floatValue returns f with a decimal point, so that it remains a float when it is decoded.
func floatValue(f float64) json.Number {
	s := strconv.FormatFloat(f, 'f', -1, 64)
	if !strings.Contains(s, ".") {
		s += ".0"
	}
	return json.Number(s)
}

// compareNumbers compares integers and floats by value. ok is false unless both values are numbers.
func (e *Evaluator) compareNumbers(a, b any) (order int, ok bool) {
	if x, ok := a.(int64); ok {
		if y, ok := b.(int64); ok {
			return cmp.Compare(x, y), true
		}
	}
	x, y := numberOf(a), numberOf(b)
	if x == nil || y == nil || e.Legacy {
		return 0, false
	}
	return x.Cmp(y), true
}

func booleans(args []any) ([]bool, error) {
	out := make([]bool, len(args))
	for i, arg := range args {
		b, ok := arg.(bool)
		if !ok {
			return nil, expects("booleans, not '" + TypeName(arg) + "'")
		}
		out[i] = b
	}
	return out, nil
}

// quantifier returns a function that is done as soon as one argument has the value end.
func quantifier(end bool) Function {
	return func(_ *Evaluator, args []any) (any, error) {
		list, err := booleans(args)
		if err != nil {
			return nil, err
		}
		for _, b := range list {
			if b == end {
				return end, nil
			}
		}
		return !end, nil
	}
}

var every, some = quantifier(false), quantifier(true)

func not(_ *Evaluator, args []any) (any, error) {
	list, err := booleans(args)
	if err != nil {
		return nil, err
	}
	return !list[0], nil
}

func equals(e *Evaluator, args []any) (any, error) {
	if order, ok := e.compareNumbers(args[0], args[1]); ok {
		return order == 0, nil
	}
	return equal(args[0], args[1]), nil
}

func coalesce(_ *Evaluator, args []any) (any, error) {
	for _, arg := range args {
		if arg != nil {
			return arg, nil
		}
	}
	return nil, nil
}

// comparison compares two numbers or two strings (documented).
func comparison(fits func(c int) bool) Function {
	return func(e *Evaluator, args []any) (any, error) {
		if order, ok := e.compareNumbers(args[0], args[1]); ok {
			return fits(order), nil
		}
		s, err := stringsOf(args)
		switch {
		case err != nil:
			return nil, expects("two numbers or two strings")
		case e.Legacy:
			return fits(cmp.Compare(s[0], s[1])), nil
		}
		return fits(collate(s[0], s[1])), nil
	}
}

func integersOf(args []any) ([]int64, error) {
	out := make([]int64, len(args))
	for i, arg := range args {
		n, ok := arg.(int64)
		if !ok {
			return nil, expects("integers, not '" + TypeName(arg) + "'")
		}
		out[i] = n
	}
	return out, nil
}

func arithmeticOf(operator byte) Function {
	return func(e *Evaluator, args []any) (any, error) {
		list, err := integersOf(args)
		if err != nil {
			return nil, err
		}
		a, b := list[0], list[1]
		if overflows(operator, a, b) && !e.Legacy {
			return nil, expects("a result that fits in a 64-bit integer")
		}
		switch operator {
		case '+':
			return a + b, nil
		case '-':
			return a - b, nil
		case '*':
			return a * b, nil
		}
		if b == 0 || a == math.MinInt64 && b == -1 {
			return nil, Errorf("The template language expression divides '%d' by '%d'.", a, b)
		}
		if operator == '/' {
			return a / b, nil
		}
		return a % b, nil
	}
}

func overflows(operator byte, a, b int64) bool {
	switch operator {
	case '+':
		return (a+b > a) != (b > 0)
	case '-':
		return (a-b < a) != (b > 0)
	case '*':
		return a != 0 && (a*b/a != b || a == -1 && b == math.MinInt64)
	}
	return false
}

// extreme returns min for -1 and max for 1: of integers or of an array of them (documented).
func extreme(sign int) Function {
	return func(_ *Evaluator, args []any) (any, error) {
		if list, ok := args[0].([]any); ok && len(args) == 1 {
			args = list
		}
		list, err := integersOf(args)
		if err != nil {
			return nil, err
		}
		if len(list) == 0 {
			return nil, expects("at least one integer")
		}
		found := list[0]
		for _, n := range list {
			if cmp.Compare(n, found) == sign {
				found = n
			}
		}
		return found, nil
	}
}
