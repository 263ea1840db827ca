package expression

import (
	"cmp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// symbols are the ASCII spaces and symbols in collation order. They sort before digits.
const symbols = "\t\n\r _-,;:!?.'\"()[]{}@*/\\&#%`^+<=>|~$"

// accented and unaccented map each accented Latin-1 letter to its base letter, by position.
var (
	accented   = []rune("áàâåäãçéèêëíìîïñóòôöõøúùûüýÿ")
	unaccented = []rune("aaaaaaceeeeiiiinoooooouuuuyy")
)

// collate orders two strings as less and greater do in Azure: alphabetically, then by accents,
// then with lowercase before uppercase. Letters outside Latin-1 are ordered by code point.
func collate(a, b string) int {
	a, b = strings.ReplaceAll(a, "ß", "ss"), strings.ReplaceAll(b, "ß", "ss")
	var accents, cases int
	for a != "" && b != "" {
		x, n := utf8.DecodeRuneInString(a)
		y, m := utf8.DecodeRuneInString(b)
		a, b = a[n:], b[m:]
		if x == y {
			continue
		}
		wx, wy := weigh(x), weigh(y)
		if c := cmp.Compare(wx.letter, wy.letter); c != 0 {
			return c
		}
		accents = cmp.Or(accents, cmp.Compare(wx.accent, wy.accent))
		cases = cmp.Or(cases, cmp.Compare(wx.upper, wy.upper))
	}
	return cmp.Or(cmp.Compare(len(a), len(b)), accents, cases)
}

type weight struct{ letter, accent, upper int }

func weigh(r rune) weight {
	if i := strings.IndexRune(symbols, r); i >= 0 {
		return weight{letter: i - len(symbols)}
	}
	lower := unicode.ToLower(r)
	w := weight{letter: int(lower)}
	if lower != r {
		w.upper = 1
	}
	for i, letter := range accented {
		if letter == lower {
			w.letter, w.accent = int(unaccented[i]), i+1
		}
	}
	return w
}

// compareNames orders property names as items and objectKeys do: by code point, ignoring case.
func compareNames(a, b string) int { return strings.Compare(strings.ToUpper(a), strings.ToUpper(b)) }
