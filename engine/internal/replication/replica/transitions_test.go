package replica

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/testing/script"
)

// TestTransitions plays the transcripts in testdata/transitions on six replicas, a0 to c1, in three zones.
func TestTransitions(t *testing.T) {
	script.RunInside(t, "testdata/transitions/*.txt", func(t *testing.T, play func(func([]string) string)) {
		withRestarting(t, true, 0, func(c *restarting) { play(c.command) })
	})
}

func (c *restarting) command(args []string) string {
	synctest.Wait()
	switch id := args[1]; args[0] {
	case "load":
		seconds, err := strconv.Atoi(args[1])
		if err != nil {
			return err.Error()
		}
		c.load(seconds)
	case "wait":
		d, err := time.ParseDuration(args[1])
		if err != nil {
			return err.Error()
		}
		c.pass(d)
	case "unregister":
		c.unregister(id)
	case "start":
		c.start(id)
	case "erase":
		return fmt.Sprint("error: ", os.RemoveAll(filepath.Join(c.dir, id)))
	case "link":
		return decide(c.process(id).Reconciler, func(core *core, now time.Time) string {
			return core.describeLink(core.links[args[2]], now)
		})
	case "count":
		err := c.process(id).confirmFor(c.t.Context(), "t", c.tokensOf(id), true)
		if declined, ok := errors.AsType[declinedError](err); ok {
			return fmt.Sprintf("declines %d ranges: %v", len(declined.tokens), err)
		}
		return fmt.Sprint("error: ", err)
	case "copies":
		_, copied := c.work(id)
		return fmt.Sprint("has copied spans: ", copied > 0)
	default:
		return "unknown command"
	}
	return ""
}

func (c *core) describeLink(l *link, now time.Time) string {
	percent := func(tokens []ring.TokenRange) (sum float64) {
		for _, t := range tokens {
			sum += float64(t.Last-t.First) / (1 << 32) * 100
		}
		return sum
	}
	owed, agreement := c.owed(l, "t"), "none"
	switch {
	case l.agreement.exceptDebt:
		agreement = "except for the debt"
	case l.agreement.until != 0:
		agreement = "whole"
	}
	return strings.Join([]string{
		fmt.Sprintf("debt: %.0f %% of all tokens since the checkpoint, %.0f %% since ever", percent(owed.recent),
			percent(owed.old)),
		fmt.Sprint("backfill due: ", c.needsBackfill(l, now)),
		fmt.Sprint("caught up in this epoch: ", l.caughtUp.epoch == c.epoch),
		"agreement: " + agreement,
	}, "\n")
}
