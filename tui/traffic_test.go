package tui

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
)

// TestTraffic checks the rates on the ring screen, and that they disappear with the metrics.
func TestTraffic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		src := &fake{shots: []*model.Snapshot{calm().snapshot()}, hold: true}
		d := drive(src, Options{})
		d.press("2")
		d.Update(windows[2])
		set := func(c client.Traffic, err error) {
			c.At = time.Now()
			src.mu.Lock()
			src.traffic, src.trafficFail = c, err
			src.mu.Unlock()
		}
		set(client.Traffic{Spans: 1000, Writes: 10, Seconds: 1}, nil)
		d.wait(2 * time.Second)
		if strings.Contains(d.plain(), "spans/s") {
			t.Errorf("rates after the first counters:\n%s", d.plain())
		}
		set(client.Traffic{Spans: 13000, Refused: 60, Writes: 20, Seconds: 1.05}, nil)
		d.wait(6 * time.Second)
		for _, want := range []string{" 6k ", " 30 ", " 5ms "} {
			if !strings.Contains(d.plain(), want) {
				t.Errorf("%q is missing:\n%s", want, d.plain())
			}
		}
		set(client.Traffic{}, errors.New("connection refused"))
		d.wait(6 * time.Second)
		if strings.Contains(d.plain(), "spans/s") {
			t.Errorf("old rates without metrics:\n%s", d.plain())
		}
		d.end()
	})
}
