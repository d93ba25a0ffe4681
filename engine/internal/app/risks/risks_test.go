package risks

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/support/security"
)

type backedUpAt time.Time

func (b backedUpAt) LastBackup() time.Time { return time.Time(b) }
func (backedUpAt) Strangers() []string     { return nil }
func (backedUpAt) Leftovers() []string     { return nil }

func TestRisksAppearInTime(t *testing.T) {
	const day = 24 * time.Hour
	w, began := new(Watcher), time.Unix(1_800_000_000, 0)
	w.cfg.MaxBackupAge = 2 * day
	if got := w.Current(began); len(got) > 0 {
		t.Errorf("got %v, want no risk without backups and certificates", got)
	}
	w.cfg.Bucket = backedUpAt(began)
	w.expiries.Store(&[]security.Expiry{{Path: "n.pem", NotBefore: began, NotAfter: began.Add(90 * day)}})
	for after, want := range map[time.Duration]string{
		day: "[]", 74 * day: "[{backup-old", 76 * day: "n.pem expires at", 91 * day: "n.pem has expired",
	} {
		if got := fmt.Sprint(w.Current(began.Add(after))); !strings.Contains(got, want) {
			t.Errorf("after %s: got %s, want %s", after, got, want)
		}
	}
}
