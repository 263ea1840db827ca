package command

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testport"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

// TestContainer runs the server as the Docker image does: a static binary in an otherwise empty
// root directory, with the image's environment variables. It listens on loopback.
func TestContainer(t *testing.T) {
	t.Parallel()
	testsize.SkipIfShort(t)
	if os.Getenv("TIDBPRIVATELINK_SLOW_TESTS") == "" {
		t.Skip("it compiles all dependencies again, without cgo: set TIDBPRIVATELINK_SLOW_TESTS=1")
	}
	if os.Getuid() != 0 {
		t.Skip("only root can change the root")
	}
	text, err := os.ReadFile("../../../Dockerfile")
	if err != nil {
		t.Fatal(err)
	}
	build := regexp.MustCompile(`go build (.+) -o \S+ (\S+)`).FindStringSubmatch(string(text))
	variables := regexp.MustCompile(`PRIVATELINKSIM_\w+=\S+`).FindAllString(string(text), -1)
	if build == nil || len(variables) < 5 {
		t.Fatalf("the Dockerfile has the build %q and the variables %q", build, variables)
	}
	root := t.TempDir()
	if err := os.Mkdir(filepath.Join(root, "shared"), 0o755); err != nil { // which is a volume
		t.Fatal(err)
	}
	compile := exec.CommandContext(t.Context(), "sh", "-c", "go build "+build[1]+` -o "$0" `+build[2], filepath.Join(root, "privatelinksim"))
	compile.Dir, compile.Env = "../../..", append(os.Environ(), "CGO_ENABLED=0", "GOFLAGS="+os.Getenv("GOFLAGS")+" -race=false") // other flags keep the build cache usable
	if out, err := compile.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if info, err := os.Stat(filepath.Join(root, "privatelinksim")); err != nil || info.Size() > 17e6 {
		t.Errorf("%v, %v, want at most 17 MB", info.Size(), err)
	}
	address := testport.Reserve(t)
	inside := func(args ...string) *exec.Cmd {
		c := exec.CommandContext(t.Context(), "/privatelinksim", args...)
		c.Dir, c.Env, c.SysProcAttr = "/", slices.Concat(variables, []string{"PRIVATELINKSIM_LISTEN=" + address}), &syscall.SysProcAttr{Chroot: root}
		c.WaitDelay = patience
		return c
	}
	server := inside()
	out, err := server.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	for lines := bufio.NewScanner(out); lines.Scan() && lines.Text() != "# ready"; {
	}
	health := inside("-health")
	if out, err := health.CombinedOutput(); err != nil {
		t.Errorf("-health: %v\n%s", err, out)
	}
	if env, err := os.ReadFile(filepath.Join(root, "shared", "sim.env")); err != nil || !strings.Contains(string(env), "PRIVATELINKSIM_URL='https://simulator:") || !strings.Contains(string(env), "SSL_CERT_FILE='/shared/ca.pem'") {
		t.Errorf("the environment for others is\n%s, %v", env, err)
	}
	if info, err := os.Stat(filepath.Join(root, "shared", "sim.env")); err != nil || info.Mode().Perm()&0o004 == 0 {
		t.Errorf("clients that are not root cannot read the environment file: %v, %v", info, err)
	}
	if err := server.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := server.Wait(); err != nil {
		t.Errorf("it ended with %v", err)
	}
	health = inside("-health")
	if out, err := health.CombinedOutput(); err == nil {
		t.Errorf("nobody is there, and -health says\n%s", out)
	}
}
