package shell

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testhome"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testshell"
)

// echoVariable makes the test binary print its arguments, one per line.
const echoVariable = "TIDBPRIVATELINK_TEST_ECHO"

func TestMain(m *testing.M) {
	if os.Getenv(echoVariable) != "" {
		for _, arg := range os.Args[1:] {
			fmt.Println(strconv.QuoteToASCII(arg))
		}
		return
	}
	os.Exit(testhome.Run(m))
}

// portable are arguments that every shell must pass unchanged.
var portable = []string{
	"", "plain", "a b", "it's", "é ü", "日本", "--tag=a=b c", "--", "-", "-o", "-f=a.yaml", "-pAbc,def", "-a:b", "--ip=10.0.0.4",
	`--simulator=.\demo.json`, `--simulator=C:\a.json`, `--simulator=C:\O'Brien (x86)\a.json`, `C:\a b\`, `C:\a b\\`, `C:\a\`, `\\host\c$\a b`, "a$", "5$ each",
	"a,b", "@a", "a;b", "a&b", "a|b", "<a>", "a^b", "(a)", "{a}", "[a]", "#a", "a!", "50%", "*", "~", "~/a", "a~1", "=ls",
	"007", "1.10", "1e3", "0x10", "1kb", "-1", "+1", "1..3", "10770867138685000000", "https://[::1]:8443", "–a", "‘a’",
}

// notForCmd are arguments for which PowerShell and cmd have no common form.
var notForCmd = []string{"$HOME", "$(a)", "${a}", "$$", "$?", "`a`", `"`, `say "a b"`, `a\"b`, "“a”„", "a\r\nb", "%PATH%", ` a\`}

func TestShellsReadQuotedArguments(t *testing.T) {
	const common = `ab1 -=.:,/\'&|<>^()@#;~+é`
	all := slices.Concat(portable, notForCmd, randomWords(300, common+"$`\"%{}“‘\t\n"))
	for _, test := range []struct {
		shell  string
		syntax Syntax
		args   []string
	}{
		{"sh", POSIX, all},
		{"pwsh", Windows, all},
		{"cmd", Windows, slices.Concat(portable, slices.DeleteFunc(randomWords(300, common), endsWithBackslash))},
	} {
		t.Run(test.shell, func(t *testing.T) {
			if test.shell == "sh" && runtime.GOOS == "windows" {
				t.Skip("Windows has no POSIX shell that passes paths unchanged")
			}
			got := echoed(t, test.shell, test.syntax.Command(echoProgram(t), test.args...))
			if diff := cmp.Diff(test.args, got); diff != "" {
				t.Errorf("the arguments differ (-want +got):\n%s", diff)
			}
		})
	}
}

// Other people can set the tags that a suggested command repeats.
func TestCmdKeepsPowerShellFormInOneCommand(t *testing.T) {
	got := echoed(t, "cmd", Windows.Command(echoProgram(t), "$a & echo b", "c\necho d", `e"&echo`))
	if want := []string{"`$a & echo b", "c`necho d", `e"&echo`}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPowerShellString(t *testing.T) {
	want := slices.Concat(portable, notForCmd, []string{"😀"})
	var literals []string
	for _, text := range want {
		literals = append(literals, PowerShellString(text))
	}
	list := strings.Join(literals, ", ")
	if strings.ContainsFunc(list, func(r rune) bool { return r < ' ' || r > '~' }) {
		t.Errorf("not printable ASCII: %s", list)
	}
	const printBytes = ` | ForEach-Object { "[$([Text.Encoding]::UTF8.GetBytes($_) -join ' ')]" }`
	out, err := testshell.Command(t, "pwsh", list+printBytes).Output()
	if err != nil {
		t.Fatal(err)
	}
	var wantBytes strings.Builder
	for _, text := range want {
		fmt.Fprintf(&wantBytes, "%d\n", []byte(text))
	}
	if diff := cmp.Diff(wantBytes.String(), strings.ReplaceAll(string(out), "\r", "")); diff != "" {
		t.Errorf("the strings differ (-want +got):\n%s", diff)
	}
}

func endsWithBackslash(word string) bool { return strings.HasSuffix(word, `\`) }

func randomWords(n int, alphabet string) []string {
	random, runes := rand.New(rand.NewPCG(1, 2)), []rune(alphabet)
	words := make([]string, n)
	for i := range words {
		for range 1 + random.IntN(5) {
			words[i] += string(runes[random.IntN(len(runes))])
		}
	}
	return words
}

// echoProgram returns a path of the test binary that needs quotes. Its callers must not run in
// parallel, because Linux cannot run a file that another new process still has open for writing.
func echoProgram(t *testing.T) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	binary, err := os.ReadFile(self)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "it's an echo.exe")
	if err := os.WriteFile(path, binary, 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

// echoed runs a line in a shell and returns the arguments that the test binary received.
func echoed(t *testing.T, shell, line string) (args []string) {
	t.Helper()
	c := testshell.Command(t, shell, line)
	c.Env, c.Dir, c.Stderr = append(c.Env, echoVariable+"=1"), t.TempDir(), t.Output()
	out, err := c.Output()
	if err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	for quoted := range strings.Lines(string(out)) {
		arg, err := strconv.Unquote(strings.TrimSpace(quoted))
		if err != nil {
			t.Fatalf("unexpected output: %s", quoted)
		}
		args = append(args, arg)
	}
	return args
}
