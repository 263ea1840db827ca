package command

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// writeFiles starts and stops a server, which writes the files of its flags.
func writeFiles(t *testing.T, args ...string) error {
	t.Helper()
	c, err := parseFlags("privatelinksim", Options{}, args, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	s, err := listen(t.Context(), c, io.Discard)
	if err != nil {
		return err
	}
	defer s.cleanup()
	return s.listener.Close()
}

func TestServerOverwritesOnlyItsOwnFiles(t *testing.T) {
	t.Parallel()
	const own, foreign = "OWN", "export DATABASE_PASSWORD='the only copy'\n"
	for _, flag := range []string{"-env", "-ca"} {
		for content, overwritten := range map[string]bool{"": true, "\n": true, own: true, foreign: false, own + foreign: false, foreign + own: false, "gr\xfcn": false} {
			path := filepath.Join(t.TempDir(), "file")
			if err := writeFiles(t, flag, path, "-fast-clients"); err != nil {
				t.Fatal(err)
			}
			earlier, _ := os.ReadFile(path)
			before := strings.Replace(content, own, string(earlier), 1)
			if err := os.WriteFile(path, []byte(before), 0o600); err != nil {
				t.Fatal(err)
			}
			err := writeFiles(t, flag, path)
			after, _ := os.ReadFile(path)
			if (string(after) != before) != overwritten || (err == nil) != overwritten {
				t.Errorf("%s with %q: got %v and the content %q", flag, content, err, after)
			}
			if err != nil && !strings.HasPrefix(err.Error(), flag+" "+path+": the server would overwrite this file") {
				t.Errorf("%s with %q: got %v", flag, content, err)
			}
		}
	}
}

func TestEnvironmentClearsTheKeyFile(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "sim.env")
	if err := writeFiles(t, "-env", path); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(path); !strings.Contains(string(text), "\nexport TIDBCLOUD_PRIVATE_KEY_FILE=''\n") {
		t.Errorf("got %s, %v", text, err)
	}
}
