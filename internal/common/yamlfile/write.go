package yamlfile

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v3"
)

// FromJSON returns a JSON value as YAML with the members in the same order, so that
// both formats have one description.
func FromJSON(text []byte) (string, error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	node, err := yamlNode(decoder)
	if err != nil {
		return "", err
	}
	var b strings.Builder
	encoder := yaml.NewEncoder(&b)
	encoder.SetIndent(2)
	if err := encoder.Encode(node); err != nil {
		return "", err
	}
	return escapeUnprintable(b.String()), encoder.Close()
}

// unprintable reports whether a terminal may act on a character, such as a bidirectional control.
func unprintable(r rune) bool { return !unicode.IsPrint(r) && r != '\n' && r != '\t' }

// escapeUnprintable escapes the characters that the encoder has not. yamlScalar puts them in double quotes.
func escapeUnprintable(encoded string) string {
	var b strings.Builder
	for _, r := range encoded {
		if unprintable(r) {
			b.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// yamlNode reads the next value.
func yamlNode(decoder *json.Decoder) (*yaml.Node, error) {
	token, err := decoder.Token()
	if err != nil {
		return nil, err
	}
	delimiter, ok := token.(json.Delim)
	if !ok {
		return yamlScalar(token)
	}
	node := &yaml.Node{Kind: yaml.MappingNode, Tag: "!!map"}
	if delimiter == '[' {
		node.Kind, node.Tag = yaml.SequenceNode, "!!seq"
	}
	for decoder.More() { // a mapping's keys and values take turns
		child, err := yamlNode(decoder)
		if err != nil {
			return nil, err
		}
		node.Content = append(node.Content, child)
	}
	if len(node.Content) == 0 {
		node.Style = yaml.FlowStyle // {} or []
	}
	_, err = decoder.Token()
	return node, err
}

// yamlScalar lets the encoder decide about quotes: a string stays one, whatever it
// looks like.
func yamlScalar(value any) (*yaml.Node, error) {
	if number, ok := value.(json.Number); ok {
		tag := "!!int"
		if strings.ContainsAny(number.String(), ".eE") {
			tag = "!!float"
		}
		return &yaml.Node{Kind: yaml.ScalarNode, Tag: tag, Value: number.String()}, nil
	}
	// The encoder takes << for the key of a merge, and cannot read its own block of lines if the
	// first begins with a tab.
	text, _ := value.(string)
	misread := text == "<<" || strings.HasPrefix(text, "\t") && strings.Contains(text, "\n")
	if misread || strings.ContainsFunc(text, unprintable) {
		return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text, Style: yaml.DoubleQuotedStyle}, nil
	}
	node := &yaml.Node{}
	return node, node.Encode(value)
}
