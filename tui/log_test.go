package tui

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

// TestLog opens the log of an instance, follows it, and shows the process before the last restart.
func TestLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := calm().at(time.Now()).snapshot()
		for i := range s.Rings {
			for k := range s.Rings[i].Instances {
				in := &s.Rings[i].Instances[k]
				in.Pod = &model.Pod{Name: in.ID, Status: "Running", Node: "node-1", Restarts: 2,
					LastExit: &model.PodExit{Reason: "OOMKilled", Code: 137, At: time.Now().Add(-3 * time.Minute)}}
			}
		}
		src := &fake{shots: []*model.Snapshot{s}, hold: true, logs: map[string][]string{"": {"first line", "second line"}, "previous": {"out of memory"}}}
		d := drive(src, Options{})
		defer d.end()
		d.wait(time.Second)
		see := func(texts ...string) {
			t.Helper()
			for _, text := range texts {
				if !strings.Contains(d.plain(), text) {
					t.Fatalf("%q is missing:\n%s", text, d.plain())
				}
			}
		}
		for _, size := range windows[:3] {
			d.Update(size)
			d.press("2")
			see("OOMKilled 3m")
		}
		d.press("l")
		d.wait(time.Second)
		see("Log of ", "second line", "2 lines, following")
		src.mu.Lock()
		src.logs[""] = append(src.logs[""], "third line")
		src.mu.Unlock()
		d.wait(3 * time.Second)
		see("third line")
		d.press("<")
		d.wait(time.Second)
		see("before its last restart", "out of memory")
		src.mu.Lock()
		src.logs, src.logsFail = nil, errors.New("the pod is gone")
		src.mu.Unlock()
		d.wait(3 * time.Second)
		see("the pod is gone")
		d.press("esc")
		see("Instances of")
	})
}
