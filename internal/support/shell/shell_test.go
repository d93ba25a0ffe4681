package shell

import (
	"os/exec"
	"strings"
	"testing"
)

// TestJoin passes words through a shell.
func TestJoin(t *testing.T) {
	words := []string{"", "plain-1.2", "two words", "it's", `"$HOME"`, "`id`", "$(id)", ";", "a;b", "*", "~", "#x", "new\nline", `back\slash`, "ünï", "--flag=a b", "!1", "{a,b}", "<x>", "&", "|"}
	out, err := exec.CommandContext(t.Context(), "sh", "-c", "printf '%s\\0' "+Join(words...)).Output()
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.TrimSuffix(string(out), "\x00"); got != strings.Join(words, "\x00") {
		t.Errorf("the shell passed %q", got)
	}
}
