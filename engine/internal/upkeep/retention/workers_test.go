package retention

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket/local"
)

func TestTheLongestClaimedRetentionApplies(t *testing.T) {
	const day = 24 * time.Hour
	own := Setting{Period: time.Hour, Size: Size{Bytes: 10}}
	long := Setting{Period: 9 * day, Size: Size{Bytes: 20}}
	unlimited := Setting{Source: ConfigFile}
	for name, c := range map[string]struct {
		installation string
		claimed      Setting
		hasLeft      bool
		age          time.Duration
		wantsClaimed bool
	}{
		"another installation runs":      {"other", long, false, 0, true},
		"it has stopped":                 {"other", long, true, 0, true},
		"it was killed days ago":         {"other", long, false, 8 * day, true},
		"all its blocks have expired":    {"other", long, true, 10 * day, false},
		"it has no limit":                {"other", unlimited, true, 400 * day, true},
		"it has kept no more":            {"other", own, true, 0, false},
		"a colleague runs":               {"own", long, false, 0, true},
		"a colleague has stopped":        {"own", long, true, 0, false},
		"a colleague was killed":         {"own", long, false, time.Hour, false},
		"a worker of 0.8.0 runs":         {"", long, false, 0, true},
		"a worker of 0.8.0 was killed":   {"", long, false, time.Hour, false},
		"it has never read its settings": {"other", Setting{}, true, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			dir := t.TempDir()
			b, err := local.Open(dir)
			must(err)
			other := NewWorkers(b, c.installation, "tempod", "/a")
			must(other.Update(t.Context(), time.Now(), Settings{Shared: c.claimed}))
			if c.hasLeft {
				must(other.Leave(t.Context()))
			}
			object := filepath.Join(dir, other.name)
			if c.age > 0 {
				must(os.Chtimes(object, time.Time{}, time.Now().Add(-c.age)))
			}
			w := NewWorkers(b, "own", "tempod", "/b")
			if got := w.Extend("t", own); got != (Setting{}) {
				t.Errorf("got %+v before the bucket is read, want no limit", got)
			}
			for range 2 { // the first update shows the time of the bucket
				must(w.Update(t.Context(), time.Now(), Settings{Shared: own}))
			}
			want := own
			if c.wantsClaimed {
				want = c.claimed
			}
			if got := w.Extend("t", own); got.Period != want.Period || got.Size.Bytes != want.Size.Bytes {
				t.Errorf("got %+v, want %+v", got, want)
			}
			if _, err := os.Stat(object); (err == nil) != c.wantsClaimed {
				t.Errorf("got %v for the claim, want it kept: %t", err, c.wantsClaimed)
			}
		})
	}
}
