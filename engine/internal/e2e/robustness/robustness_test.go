package robustness

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/buckettest"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

var (
	firstSeed   = flag.Uint64("seed", 0, "the seed of the first random history; 0 plays none")
	histories   = flag.Uint64("histories", 3, "the number of random histories")
	runFor      = flag.Duration("for", 0, "play random histories for this real time, instead of a number of them")
	shortenRuns = flag.Int("shorten", 40, "the number of runs with which a failed history is shortened")
	matching    = flag.String("matching", "", "play only the random histories whose text matches this regular expression")
	historyFile = flag.String("history", "", "TestSavedHistories plays only this file")
	logFile     = flag.String("logs", "", "write the logs of all processes to this file")
)

func testOptions(t *testing.T) options {
	t.Helper()
	testsize.NotShort(t)
	var o options
	if *logFile != "" {
		f, err := os.Create(*logFile)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { f.Close() })
		o.logs = f
	}
	return o
}

func describe(h history, o outcome) string {
	text := fmt.Sprintf("broken rule: %s\n%s\n", o.violation.rule, o.violation.text)
	return fmt.Sprintf("%s\nwhat happened:\n%s\n\nthe history, for a file in testdata:\n%s",
		text, strings.Join(o.diary, "\n"), h)
}

// TestAHistoryOfEachWritePath plays the first generated history of each write path that has several tenants. The seeds
// change only with the generator, so a fault that new seeds would find never fails an unrelated change.
func TestAHistoryOfEachWritePath(t *testing.T) {
	o := testOptions(t)
	paths := []layout{{shape: shapeIngesters}, {shape: shapePartitions}, {shape: shapePartitions, kafka: true}}
	for _, path := range paths {
		seed := uint64(1)
		for !isMultiTenantOn(generate(seed).layout, path) {
			seed++
		}
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			h := generate(seed)
			result := play(t, h, o)
			if result.violation != nil {
				t.Error(describe(h, result))
			}
			if result.counts["compared results"] == 0 || result.counts["acknowledged exports"] == 0 {
				t.Errorf("got %v, want results and exports", result.counts)
			}
		})
	}
}

func isMultiTenantOn(l, path layout) bool {
	return l.shape == path.shape && l.kafka == path.kafka && l.tenants && l.shortWaits
}

func TestRandomHistories(t *testing.T) {
	if *firstSeed == 0 {
		t.Skip("-seed names no first seed; see docs/robustness.md")
	}
	o, began := testOptions(t), time.Now()
	number := *histories
	counts, lasted, n := map[string]int{}, time.Duration(0), uint64(0)
	var broken []string
	selects := regexp.MustCompile(*matching)
	for seed := *firstSeed; time.Since(began) < *runFor || (*runFor == 0 && n < number); seed++ {
		h, started := generate(seed), time.Now()
		if !selects.MatchString(h.String()) {
			continue
		}
		n++
		fmt.Printf("seed %d: %s", seed, &h.layout) // a panic of tempod would lose the log of the test
		result := play(t, h, o)
		fmt.Printf(": %s in %s\n", result.lasted.Round(time.Minute), time.Since(started).Round(100*time.Millisecond))
		for name, count := range result.counts {
			if counts[name] == 0 {
				t.Logf("the history number %d of this run is the first with: %s", n, name)
			}
			counts[name] += count
		}
		lasted += result.lasted
		if result.violation != nil {
			h, result = shorten(h, result, *shortenRuns, func(h history) outcome { return play(t, h, o) })
			t.Errorf("seed %d, the history number %d of this run\n%s", seed, n, describe(h, result))
			broken = append(broken, fmt.Sprintf("seed %d: %s", seed, result.violation.text))
			if failsFast := flag.Lookup("test.failfast"); failsFast.Value.String() == "true" {
				break
			}
		}
	}
	t.Logf("%d histories lasted %s", n, lasted.Round(time.Minute))
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%7d %s", counts[name], name)
	}
	for _, line := range broken { // a long log often survives only as its last lines
		t.Log(line)
	}
	if counts["compared results"] == 0 || counts["acknowledged exports"] == 0 {
		t.Errorf("got %v, want results and exports", counts)
	}
}

func readHistory(t *testing.T, file string) history {
	t.Helper()
	h, err := parseHistory(readText(t, file))
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return h
}

// TestSavedHistories plays the histories that once failed.
func TestSavedHistories(t *testing.T) {
	o := testOptions(t)
	files, _ := filepath.Glob("testdata/*.txt")
	if *historyFile != "" {
		files = []string{*historyFile}
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			h := readHistory(t, file)
			if result := play(t, h, o); result.violation != nil {
				t.Error(describe(h, result))
			} else if *historyFile != "" {
				t.Logf("%s\n%v", strings.Join(result.diary, "\n"), result.counts)
			}
		})
	}
}

func TestHistoriesCanBeSaved(t *testing.T) {
	for seed := range uint64(200) {
		want := generate(seed)
		got, err := parseHistory(want.String())
		if err != nil || got.String() != want.String() || got.layout != want.layout {
			t.Fatalf("seed %d: got %v and\n%s\nwant\n%s", seed, err, got, want)
		}
	}
}

func TestSimulatedBucketKeepsTheContract(t *testing.T) {
	buckettest.Run(t, func(*testing.T) bucket.Bucket { return newStore() })
}
