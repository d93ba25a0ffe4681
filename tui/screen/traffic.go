package screen

import (
	"time"

	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/viewmodel"
	"github.com/ringctl/ringctl/tui/widget"
)

// trafficHeight is the height of the box with the traffic.
const trafficHeight = 5

// drawTraffic draws the writes of the cluster as small graphs.
func drawTraffic(c widget.Canvas, t *viewmodel.Traffic) {
	in := c.Box("Writes", "all distributors").Inset(1)
	row := func(y int, title string, rates []float64, st widget.Style, text func(float64) string) {
		values := make([]int, len(rates))
		for i, r := range rates {
			values[i] = int(r * 1e6)
		}
		x := in.In(0, y, 11, in.Theme.Dim, title)
		in.Spark(x, y, max(in.W-x-9, 0), values, st)
		in.Right(in.W-8, y, 8, in.Theme.Text, text(rates[len(rates)-1]))
	}
	row(0, "spans/s", t.Spans, in.Theme.Good, humanize.Number)
	row(1, "refused/s", t.Refused, in.Theme.Bad, humanize.Number)
	row(2, "latency", t.Latency, in.Theme.Accent, func(r float64) string {
		return time.Duration(r * float64(time.Second)).Round(100 * time.Microsecond).String()
	})
}

// hasTraffic reports whether there are rates to draw.
func (e *Env) hasTraffic() bool { return e.Traffic != nil && len(e.Traffic.Spans) > 0 }
