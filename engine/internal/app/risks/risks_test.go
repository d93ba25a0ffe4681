package assembly

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/support/security"
)

func TestRisksAppearInTime(t *testing.T) {
	const day = 24 * time.Hour
	e, began := new(Engine), time.Unix(1_800_000_000, 0)
	e.cfg.Worker.MaxBackupAge = 2 * day
	if got := e.currentRisks(began); len(got) > 0 {
		t.Errorf("got %v, want no risk without backups and certificates", got)
	}
	e.risks.lastBackup.Store(&began)
	e.risks.expiries.Store(&[]security.Expiry{{Path: "n.pem", NotBefore: began, NotAfter: began.Add(90 * day)}})
	for after, want := range map[time.Duration]string{
		day: "[]", 74 * day: "[{backup-old", 76 * day: "n.pem expires at", 91 * day: "n.pem has expired",
	} {
		if got := fmt.Sprint(e.currentRisks(began.Add(after))); !strings.Contains(got, want) {
			t.Errorf("after %s: got %s, want %s", after, got, want)
		}
	}
}
