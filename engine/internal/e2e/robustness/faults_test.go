package robustness

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var withFaults = flag.Bool("faults", false, "build tempod with the deliberate faults, and play their histories")

// fault is a deliberate fault of the product, from a file in testdata/faults. After a comment, the file has the lines
// "history:", "file:" and "after:", and then the statements that are inserted after the named line of the named file.
type fault struct {
	name, history, file, after, code string
}

const (
	moduleRoot = "../../../.."
	// faultVariable names the one fault that takes effect. So a single build serves for all faults.
	faultVariable = "DELIBERATE_FAULT"
)

var faultSyntax = regexp.MustCompile(`^(?:#.*\n)+history: (.+)\nfile: (.+)\nafter: (.+)\n((?s).+)$`)

func readFaults(t *testing.T) (faults []fault) {
	t.Helper()
	files, _ := filepath.Glob("testdata/faults/*.txt")
	for _, file := range files {
		m := faultSyntax.FindStringSubmatch(readText(t, file))
		if m == nil {
			t.Fatalf("%s does not match %s", file, faultSyntax)
		}
		path, err := filepath.Abs(filepath.Join(moduleRoot, m[2]))
		if err != nil {
			t.Fatal(err)
		}
		name := strings.TrimSuffix(filepath.Base(file), ".txt")
		faults = append(faults, fault{name, filepath.Join("testdata", m[1]), path, m[3], m[4]})
	}
	return faults
}

func readText(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(string(text), "\r\n", "\n")
}

// patch returns the changed and the added source files by their paths.
func patch(t *testing.T, faults []fault) map[string]string {
	t.Helper()
	sources := map[string]string{}
	for _, f := range faults {
		if sources[f.file] == "" {
			sources[f.file] = readText(t, f.file)
		}
		lines := strings.Split(sources[f.file], "\n")
		isPlace := func(line string) bool { return strings.TrimSpace(line) == f.after }
		at := slices.IndexFunc(lines, isPlace) + 1
		if at == 0 || slices.ContainsFunc(lines[at:], isPlace) {
			t.Fatalf("%s must have the line %q once; move the fault %s to the new code", f.file, f.after, f.name)
		}
		insert := fmt.Sprintf("if deliberateFault == %q {\n%s}", f.name, f.code)
		sources[f.file] = strings.Join(slices.Insert(lines, at, insert), "\n")
		dir := filepath.Dir(f.file)
		sources[filepath.Join(dir, "deliberate_fault.go")] = fmt.Sprintf(
			"package %s\nimport \"os\"\nvar deliberateFault = os.Getenv(%q)\n", filepath.Base(dir), faultVariable)
	}
	return sources
}

// buildWith compiles this test with other source files, which Go's flag -overlay keeps out of the tree.
func buildWith(t *testing.T, sources map[string]string) (program string) {
	t.Helper()
	dir := t.TempDir()
	write := func(name string, content []byte) string {
		name = filepath.Join(dir, name)
		if err := os.WriteFile(name, content, 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	replace := map[string]string{}
	for path, text := range sources {
		replace[path] = write(fmt.Sprint(len(replace), ".go"), []byte(text))
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		t.Fatal(err)
	}
	program = filepath.Join(dir, "faulty.test")
	args := []string{"test", "-c", "-vet=off", "-ldflags=-w", "-overlay", write("overlay.json", overlay), "-o", program}
	if out, err := exec.CommandContext(t.Context(), "go", args...).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return program
}

// TestDeliberateFaults checks that each fault still fits the code, and that its history is a saved one. With -faults,
// it also checks that the history breaks a rule with the fault.
func TestDeliberateFaults(t *testing.T) {
	faults := readFaults(t)
	if len(faults) == 0 {
		t.Fatal("got no faults")
	}
	sources := patch(t, faults)
	for _, f := range faults {
		readHistory(t, f.history)
	}
	if !*withFaults {
		return
	}
	program, brokenRule := buildWith(t, sources), regexp.MustCompile(`broken rule: .*\n.{0,160}`)
	for _, f := range faults {
		t.Run(f.name, func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), program, "-test.run=TestSavedHistories", "-history", f.history)
			cmd.Env = append(os.Environ(), faultVariable+"="+f.name)
			out, err := cmd.CombinedOutput()
			if err == nil || !brokenRule.Match(out) {
				t.Fatalf("%s does not find the fault: %v\n%s", f.history, err, out)
			}
			t.Logf("%s: %s", f.history, brokenRule.Find(out))
		})
	}
}
