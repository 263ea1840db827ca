package inspect

import (
	"bytes"
	"testing"
	"testing/iotest"
)

func FuzzReadGreeting(f *testing.F) {
	for _, seed := range []string{
		"",
		"\x00\x00\x00\x00\x0a",
		"\x00\x00\x00\x00\xff",
		"\x01\x00\x00\x00\xff",
		"\x16\x00\x00\x00\x0a8.5.0\x00\x01\x00\x00\x00saltsalt\x00\x00\x08",
		"\x17\x00\x00\x00\xff\x10\x04Too many connections",
		"HTTP/1.1 400 Bad Request\r\n",
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		var whole, split greeted
		offersTLS := whole.readGreeting(bytes.NewReader(data))
		if offersTLS && whole.version == "" {
			t.Errorf("TLS is offered without a greeting: %+v", whole)
		}
		if !bytes.HasPrefix(data, whole.foreign) {
			t.Errorf("the server did not send %q", whole.foreign)
		}
		sameOffer := split.readGreeting(iotest.OneByteReader(bytes.NewReader(data))) == offersTLS
		if !sameOffer || split.version != whole.version || split.refusal != whole.refusal {
			t.Errorf("got %+v in one read, but %+v byte by byte", whole, split)
		}
	})
}
