package shell

import "strings"

const (
	letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	digits  = "0123456789"
)

// POSIXPart quotes text as a part of a word, such as the value in --flag=value. Empty text stays
// empty. Connection strings contain the result, so it must not change between releases.
func POSIXPart(text string) string {
	if strings.Trim(text, letters+digits+"-_=./:,@%+") == "" {
		return text
	}
	return POSIXString(text)
}

// POSIXString returns text in single quotes, even if it needs none.
func POSIXString(text string) string {
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
