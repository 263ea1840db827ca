// Package yamlfile reads the YAML and JSON files that users write: fleet files, scenario files and
// profiles. It keeps line numbers, explains syntax errors, rejects duplicate keys, and limits the
// work that aliases can cause. Each format decodes its own fields from the nodes.
package yamlfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/tidb-azure/tidbprivatelink/internal/common/textfile"
)

// MaxValues limits the keys and values in a file. A parsed value takes about 200 bytes however
// short its text is, so the file size alone does not bound the memory.
const MaxValues = 3_000_000

// ErrTooManyValues reports that a file exceeds [MaxValues], possibly through aliases.
var ErrTooManyValues = fmt.Errorf("the file has more than %d keys and values", MaxValues)

// Text returns a file as UTF-8 with LF line endings. It accepts the encodings of [textfile.Decode].
func Text(data []byte) ([]byte, error) {
	text, err := textfile.Decode(data)
	return bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), err
}

// Parse returns the root of the only document in a YAML or JSON file, or nil if the file has no
// content. The file can have any encoding that [Text] accepts.
func Parse(data []byte) (*yaml.Node, error) {
	text, err := Text(data)
	switch {
	case err != nil:
		return nil, err
	case countValues(text) > MaxValues:
		return nil, ErrTooManyValues
	case json.Valid(text): // the YAML parser rejects some JSON, such as \/ and surrogate pairs
		return parseJSON(text)
	}
	found, err := documents(text)
	switch {
	case err != nil:
		return nil, syntaxError(text, err)
	case len(found) == 0:
		return nil, nil
	case len(found) > 1:
		return nil, Errorf(found[1].Line, "a second YAML document starts here, but the file must contain only one")
	}
	return found[0].Content[0], nil
}

// ParseFirst returns the first document node of a file with its comments and styles, so that it can
// be edited and written back. The node is nil if that document has no content. more reports whether
// a later document has content or is invalid. The caller must limit the size of the file.
func ParseFirst(data []byte) (document *yaml.Node, more bool, err error) {
	text, err := Text(data)
	if err != nil {
		return nil, false, err
	}
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	document = new(yaml.Node)
	if err := decoder.Decode(document); err != nil && !errors.Is(err, io.EOF) {
		return nil, false, syntaxError(text, err)
	}
	if isEmpty(document) {
		document = nil
	}
	next, err := nextDocument(decoder)
	return document, next != nil || err != nil, nil
}

// documents returns the first two documents that have content.
func documents(text []byte) (found []*yaml.Node, err error) {
	for decoder := yaml.NewDecoder(bytes.NewReader(text)); len(found) < 2; {
		document, err := nextDocument(decoder)
		if document == nil {
			return found, err
		}
		found = append(found, document)
	}
	return found, nil
}

// nextDocument returns nil at the end of the file. It skips empty documents, because templates
// leave stray "---" lines.
func nextDocument(decoder *yaml.Decoder) (*yaml.Node, error) {
	for {
		var document yaml.Node
		switch err := decoder.Decode(&document); {
		case errors.Is(err, io.EOF):
			return nil, nil
		case err != nil:
			return nil, err
		case !isEmpty(&document):
			return &document, nil
		}
	}
}

func isEmpty(document *yaml.Node) bool {
	return len(document.Content) == 0 || IsNull(document.Content[0])
}

// countValues estimates the number of nodes in a document without parsing it. It counts brackets,
// list items and the pieces of text between punctuation, including those in strings and comments.
func countValues(text []byte) (n int) {
	inValue, afterColon := false, false
	for len(text) > 0 {
		c, size := utf8.DecodeRune(text)
		text = text[size:]
		next, _ := utf8.DecodeRune(text)
		switch {
		case c == '[', c == '{', !inValue && unicode.IsSpace(next) && strings.ContainsRune("-?:", c):
			n, inValue = n+1, false
		case c == ',':
			if !afterColon {
				n++ // a key without a colon has an implicit value
			}
			inValue, afterColon = false, false
		case strings.ContainsRune(":]}\n\r\u0085\u2028\u2029", c):
			inValue, afterColon = false, afterColon || c == ':'
		case !inValue && c > ' ':
			n, inValue = n+1, true
		}
	}
	return n
}
