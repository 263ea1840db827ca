package statefile

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestSaveWhileTheFileIsBeingRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "state.json")
		reader, err := os.Create(path)
		if err != nil {
			t.Fatal(err)
		}
		closed := make(chan error)
		time.AfterFunc(time.Second, func() { closed <- reader.Close() })
		file, err := Open(path)
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		if err := file.Save(simulator.New(&simulator.Options{Record: true}).Save); err != nil {
			t.Error(err)
		}
		if err := <-closed; err != nil {
			t.Fatal(err)
		}
		if text, err := os.ReadFile(path); err != nil || len(text) == 0 {
			t.Errorf("the file was not replaced: %q, %v", text, err)
		}
	})
}
