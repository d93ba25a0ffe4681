package main

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Scripts can record a terminal session and compare it with the examples of a document:
//
//	block NAME               start the block that follows <!-- block NAME --> in the document
//	console CODE ringctl...  run a command that exits with CODE, and record it with its output
//	compare-blocks FILE      compare all blocks with the document; UPDATE=1 rewrites them
//
// Recorded times start at transcriptStart, and members have addresses in 10.0.0.0/24.
var transcriptStart = time.Date(2026, 3, 14, 3, 12, 0, 0, time.UTC)

// transcript contains the recorded blocks of a script.
type transcript struct {
	start  time.Time
	block  string // name of the current block
	blocks map[string]string
	hashes []string // of rings, in order of appearance
}

type transcriptKey struct{}

func transcriptOf(ts *testscript.TestScript) *transcript {
	return ts.Value(transcriptKey{}).(*transcript)
}

func cmdBlock(ts *testscript.TestScript, _ bool, args []string) {
	transcriptOf(ts).block = args[0]
}

func cmdConsole(ts *testscript.TestScript, _ bool, args []string) {
	tr := transcriptOf(ts)
	var line []string
	for _, a := range args[1:] {
		if strings.ContainsAny(a, " *'") {
			a = `"` + a + `"`
		}
		line = append(line, a)
	}
	// A terminal shows stdout and stderr together.
	got := "0"
	if err := ts.Exec("sh", append([]string{"-c", `exec "$0" "$@" 2>&1`}, args[1:]...)...); err != nil {
		got = strings.TrimPrefix(err.Error(), "exit status ")
	}
	out := ts.ReadFile("stdout")
	if got != args[0] {
		ts.Fatalf("exit code %s, want %s:\n%s", got, args[0], out)
	}
	text := "$ " + strings.Join(line, " ") + "\n" + out
	if got != "0" {
		text += "$ echo $?\n" + got + "\n"
	}
	text = ringHash.ReplaceAllStringFunc(text, tr.stableHash)
	tr.blocks[tr.block] += normalize(stateOf(ts).cluster, transcriptStart.Sub(tr.start), text)
}

var (
	instant = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\dZ`)
	// ringHash matches the hashes that ringctl views prints.
	ringHash = regexp.MustCompile(`\b[0-9a-f]{12}\b`)
	address  = regexp.MustCompile(`127\.0\.0\.1:\d+`)
	// progress matches the progress lines of a change, whose number varies.
	progress = regexp.MustCompile(`(?m)(^\d+ of \d+ members agree\n)+(\d+ of \d+ members agree\n)`)
)

// stableHash replaces a hash, which depends on the time, by one that is the same in each run.
func (tr *transcript) stableHash(hash string) string {
	i := slices.Index(tr.hashes, hash)
	if i < 0 {
		i, tr.hashes = len(tr.hashes), append(tr.hashes, hash)
	}
	sum := sha256.Sum256([]byte{byte(i)})
	return hex.EncodeToString(sum[:6])
}

// normalize shifts times and replaces addresses.
func normalize(c *clienttest.Cluster, shift time.Duration, text string) string {
	text = progress.ReplaceAllString(text, "$2")
	text = instant.ReplaceAllStringFunc(text, func(at string) string {
		for _, layout := range []string{"2006-01-02T15:04:05Z", "2006-01-02 15:04:05Z"} {
			if t, err := time.Parse(layout, at); err == nil {
				return t.Add(shift).Format(layout)
			}
		}
		return at
	})
	return address.ReplaceAllStringFunc(text, func(addr string) string {
		for i, name := range c.Names() {
			if c.Addr(name) == addr {
				return fmt.Sprintf("10.0.0.%d:7946", i+1)
			}
		}
		return addr
	})
}

var block = regexp.MustCompile("(?s)<!-- block ([a-z-]+) -->\n```console\n(.*?)```")

func cmdCompareBlocks(ts *testscript.TestScript, _ bool, args []string) {
	tr := transcriptOf(ts)
	seen := map[string]bool{}
	for _, name := range args {
		file := filepath.Join(repository, filepath.FromSlash(name))
		raw, err := os.ReadFile(file)
		ts.Check(err)
		updated := block.ReplaceAllStringFunc(string(raw), func(old string) string {
			m := block.FindStringSubmatch(old)
			seen[m[1]] = true
			if tr.blocks[m[1]] != m[2] && os.Getenv("UPDATE") == "" {
				ts.Fatalf("%s: block %s differs from the output (UPDATE=1 rewrites it):\n%s", name, m[1], tr.blocks[m[1]])
			}
			return "<!-- block " + m[1] + " -->\n```console\n" + tr.blocks[m[1]] + "```"
		})
		if os.Getenv("UPDATE") != "" {
			ts.Check(os.WriteFile(file, []byte(updated), 0o644))
		}
	}
	for name := range tr.blocks {
		if !seen[name] {
			ts.Fatalf("%s has no block %s", args, name)
		}
	}
	if len(seen) != len(tr.blocks) {
		ts.Fatalf("%s has %d blocks, the script %d", args, len(seen), len(tr.blocks))
	}
}

// cmdAdvance advances the clock. Instances with a current heartbeat keep sending heartbeats.
func cmdAdvance(ts *testscript.TestScript, _ bool, args []string) {
	s := stateOf(ts)
	d, err := time.ParseDuration(args[0])
	ts.Check(err)
	old := s.now.Unix()
	s.now = s.now.Add(d)
	ts.Setenv("NOW", strconv.FormatInt(s.now.Unix(), 10))
	for _, key := range args[1:] {
		for _, node := range s.cluster.Names() {
			d := s.cluster.Ring(node, key)
			for id, i := range d.Instances {
				if i.Timestamp == old && i.State != ring.Left {
					i.Timestamp = s.now.Unix()
					d.Instances[id] = i
				}
			}
			ts.Check(s.cluster.Put(key, d, node))
		}
	}
}
