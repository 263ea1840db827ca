package kernel

import (
	"fmt"
	"testing"
)

// encoding/json/v2 would reject or ignore some of these elements, but saved states can contain them.
func TestListedDecodesLikeASlice(t *testing.T) {
	t.Parallel()
	for body, want := range map[string]string{
		`{}`:                                  "{false []}",
		`{"rules":null}`:                      "{true []}",
		`{"rules":[]}`:                        "{true []}",
		`{"RULES":[{"NAME":"a"}]}`:            "{true [{a}]}",
		`{"rules":[{"name":"a","name":"b"}]}`: "{true [{b}]}",
		"{\"rules\":[{\"name\":\"a\xffb\"}]}": "{true [{a\ufffdb}]}",
	} {
		var got struct{ Rules Listed[struct{ Name string }] }
		if err := Decode([]byte(body), &got); err != nil || fmt.Sprint(got.Rules) != want {
			t.Errorf("Decode(%q) = %v, %v; want %s", body, got.Rules, err, want)
		}
	}
}
