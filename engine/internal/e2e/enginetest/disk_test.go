package enginetest

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// lastSegment returns the newest log segment of a single process.
func lastSegment(t *testing.T, dir string) string {
	t.Helper()
	all, err := filepath.Glob(filepath.Join(dir, "wal", "ingester", "wal", "*.wal"))
	if err != nil || len(all) == 0 {
		t.Fatalf("no log segments: %v, %v", all, err)
	}
	slices.Sort(all)
	return all[len(all)-1]
}

// TestBrokenLogTailLosesNothing damages the end of the log of a killed process,
// after the last acknowledged record.
func TestBrokenLogTailLosesNothing(t *testing.T) {
	t.Parallel()
	for name, breakTail := range map[string]func(good, whole []byte) []byte{
		"garbage": func(good, _ []byte) []byte {
			return append(bytes.Clone(good), bytes.Repeat([]byte("garbage\x00\xff"), 999)...)
		},
		"zeros":           func(good, _ []byte) []byte { return append(bytes.Clone(good), make([]byte, 9000)...) },
		"truncated":       func(good, whole []byte) []byte { return whole[:(len(good)+len(whole))/2] },
		"flipped byte":    func(good, whole []byte) []byte { b := bytes.Clone(whole); b[(len(good)+len(b))/2] ^= 0x10; return b },
		"last byte wrong": func(_, whole []byte) []byte { b := bytes.Clone(whole); b[len(b)-1] ^= 1; return b },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			n := single(t, dir, calm)
			n.launch()
			n.ready()
			tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "tail")
			rng := rand.New(rand.NewPCG(3, 4))
			for range 20 {
				if err := tr.send(t.Context(), rng, 3, 5); err != nil {
					t.Fatal(err)
				}
			}
			good := read(t, lastSegment(t, dir))
			synced := filepath.Join(filepath.Dir(lastSegment(t, dir)), "synced")
			beforeLast := read(t, synced)
			last := newTraffic(t, tr.to, "", "last") // its one export is what breaks
			if err := last.send(t.Context(), rng, 3, 5); err != nil {
				t.Fatal(err)
			}
			n.kill()
			segment := lastSegment(t, dir)
			whole := read(t, segment)
			if !bytes.HasPrefix(whole, good) || len(whole) == len(good) {
				t.Fatalf("the log did not grow by appending: %d, then %d bytes", len(good), len(whole))
			}
			err := os.WriteFile(synced, beforeLast, 0o600) // as if the crash had come before its acknowledgement
			if err := errors.Join(err, os.WriteFile(segment, breakTail(good, whole), 0o600)); err != nil {
				t.Fatal(err)
			}
			n.launch()
			n.ready()
			tr.check(n.http)
			if log := n.logText(); !strings.Contains(log, "unfinished tail") {
				t.Errorf("the log does not tell of the tail:\n%s", log)
			}
			if err := tr.send(t.Context(), rng, 3, 5); err != nil {
				t.Fatal(err)
			}
			n.kill()
			n.launch()
			n.ready()
			tr.check(n.http)
		})
	}
}

func read(t *testing.T, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// TestDamageInsideTheLogIsReported damages the middle of the log. Spans there are
// lost and reported, all others are found.
func TestDamageInsideTheLogIsReported(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	dir := t.TempDir()
	n := single(t, dir, calm)
	n.launch()
	n.ready()
	tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "damage")
	rng := rand.New(rand.NewPCG(5, 6))
	send := func() {
		for range 10 {
			if err := tr.send(t.Context(), rng, 3, 5); err != nil {
				t.Fatal(err)
			}
		}
	}
	send()
	from := len(read(t, lastSegment(t, dir)))
	lost := newTraffic(t, tr.to, "", "lost")
	if err := lost.send(t.Context(), rng, 3, 5); err != nil {
		t.Fatal(err)
	}
	to := len(read(t, lastSegment(t, dir)))
	send()
	n.kill()
	b := read(t, lastSegment(t, dir))
	b[(from+to)/2] ^= 0xff
	if err := os.WriteFile(lastSegment(t, dir), b, 0o600); err != nil {
		t.Fatal(err)
	}
	n.launch()
	n.ready()
	if log := n.logText(); !strings.Contains(log, "the WAL is damaged") {
		t.Errorf("the log does not tell of the damage:\n%s", log)
	}
	if _, metrics, err := n.get("/metrics"); err != nil || !strings.Contains(metrics, `tempod_recent_replay_damage_total{component="ingester"} 1`) {
		t.Errorf("the metrics do not tell of the damage (%v)", err)
	}
	n.kill() // the marks outlast a restart
	n.launch()
	n.ready()
	const search = "/api/search?q=%7B%7D"
	if status, body, _ := n.get(search); status != http.StatusServiceUnavailable || !strings.Contains(body, "lost spans") {
		t.Errorf("got %d %s, want a refusal that names the loss", status, body)
	}
	if status, body, _ := n.get(search + "&start=1000&end=2000"); status != http.StatusOK {
		t.Errorf("another time: got %d %s, want 200", status, body)
	}
	request(t, http.MethodDelete, "http://"+n.addr("admin")+"/lost-spans", "")
	tr.check(n.http)
}

// TestFullDisk fills the disk. tempod refuses exports for now, loses no
// acknowledged span, and recovers when there is space.
func TestFullDisk(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	tempod(t)
	dir := smallDisk(t, 24<<20)
	n := single(t, filepath.Join(dir, "data"), busy)
	n.launch()
	n.ready()
	tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "full")
	rng := rand.New(rand.NewPCG(7, 8))
	if err := tr.send(t.Context(), rng, 30, 5); err != nil {
		t.Fatal(err)
	}
	ballast := filepath.Join(dir, "ballast")
	fill(t, ballast)
	var refused *refusal
	for range 10_000 { // until the log has no block left
		if err := tr.send(t.Context(), rng, 30, 5); err != nil {
			if !errors.As(err, &refused) {
				t.Fatal(err)
			}
			break
		}
	}
	switch {
	case refused == nil:
		t.Fatal("a full disk refuses nothing")
	case refused.code != http.StatusTooManyRequests && refused.code != http.StatusServiceUnavailable:
		t.Errorf("senders will not retry: %v", refused)
	case refused.retry == "" || !strings.Contains(refused.text, "no space left"):
		t.Errorf("the answer does not say what is wrong or when to retry: %v", refused)
	}
	until(t, "the metrics show the full disk", func() error {
		_, text, err := n.get("/metrics")
		if err != nil || !regexp.MustCompile(`\ntempod_disk_seconds_left\{.*\} 0\n`).MatchString(text) {
			disk := regexp.MustCompile(`\ntempod_disk.*`).FindAllString(text, -1)
			return errors.Join(fmt.Errorf("got %q, want no time left", disk), err)
		}
		return nil
	})
	tr.check(n.http) // queries still work
	if err := os.Remove(ballast); err != nil {
		t.Fatal(err)
	}
	until(t, "exports are taken again", func() error { return tr.send(t.Context(), rng, 3, 5) })
	until(t, "a block is uploaded", func() error {
		if blocks(t, filepath.Join(dir, "data", "blocks")) == 0 {
			return errors.New("not yet")
		}
		return nil
	})
	tr.check(n.http)

	fill(t, ballast)
	n.kill() // a crash with a full disk
	if err := os.Remove(ballast); err != nil {
		t.Fatal(err)
	}
	n.launch()
	n.ready()
	tr.check(n.http)
}

// fill writes until the disk is full.
func fill(t *testing.T, path string) {
	t.Helper()
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for size := 1 << 20; size > 0; {
		if _, err := f.Write(make([]byte, size)); err != nil {
			size /= 2
		}
	}
}
