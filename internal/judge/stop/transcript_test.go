package stop

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/script"
)

// TestTranscripts plays single histories in the world of the simulation. The commands are:
//
//	world PODS WAY   a new world; see newWorld and ways
//	minutes N        time passes
//	EVENT [POD]      an event of the simulation, such as "poll 0"; a pass that it starts runs to its end
//	state            the pods, their handovers and the halt
func TestTranscripts(t *testing.T) {
	script.Run(t, "testdata/*.txt", func(*testing.T) func([]string) string {
		var w *world
		return func(args []string) string {
			switch number, err := strconv.Atoi(args[len(args)-1]); {
			case args[0] == "world":
				w = newWorld(wayNamed(strings.Join(args[2:], " ")), args[1], 1)
				return ""
			case args[0] == "state":
				return w.describe()
			case args[0] == "minutes":
				for range number {
					w.tick()
				}
				return ""
			case err == nil:
				return w.play(strings.Join(args[:len(args)-1], " "), number)
			}
			return w.play(strings.Join(args, " "), -1)
		}
	})
}

// play makes an event happen, and returns the steps of the passes that follow from it.
func (w *world) play(name string, pod int) string {
	all := w.events()
	var lines []string
	w.said = func(line string) { lines = append(lines, line) }
	for _, e := range all { // a poll has an event for the pod and for its predecessor
		if e.name == name && e.pod == pod {
			e.do(w)
			w.complete()
		}
	}
	if !slices.ContainsFunc(all, func(e event) bool { return e.name == name && e.pod == pod }) {
		return "this cannot happen now"
	}
	return strings.Join(append(lines, w.wrong), "\n")
}

func (w *world) describe() string {
	phases := [...]string{"runs", "has crashed", "uploads", "has shut down", "terminates", "is absent"}
	var lines []string
	for i, p := range w.pods {
		line := fmt.Sprintf("pod %d %s", i, phases[p.Phase])
		if p.Generation > 0 {
			line += " as a successor"
		}
		if p.Prepared {
			line += ", prepared"
		}
		if p.Lease > 0 {
			line += ", leased"
		}
		for _, h := range w.stored {
			if k, _ := fromUID(h.UID); k == i {
				line += fmt.Sprintf("; handover %s, upload %s", h.Stage, h.Upload.State)
			}
		}
		lines = append(lines, line)
	}
	if w.halted {
		lines = append(lines, "halted")
	}
	return strings.Join(lines, "\n")
}
