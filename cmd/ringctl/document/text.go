package document

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// VerdictTone returns the color of a verdict.
func VerdictTone(v model.Verdict) render.Tone {
	switch v {
	case model.OK:
		return render.Good
	case model.Warning:
		return render.Warn
	case model.Critical:
		return render.Bad
	default:
		return render.Warn
	}
}

// VerdictCell returns a verdict in its color.
func VerdictCell(v model.Verdict) render.Cell {
	return render.Cell{Text: string(v), Tone: VerdictTone(v)}
}

func healthCell(h model.Health) render.Cell {
	switch h {
	case model.Healthy:
		return render.Cell{Text: string(h), Tone: render.Good}
	default:
		return render.Cell{Text: string(h), Tone: render.Bad}
	}
}

func stateCell(s string) render.Cell {
	switch s {
	case "ACTIVE":
		return render.Cell{Text: s, Tone: render.Good}
	default:
		return render.Cell{Text: s, Tone: render.Warn}
	}
}

// ago returns the age of a time, or "-" for the zero time.
func ago(now, t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return model.FormatAge(now.Sub(t))
}

// Timeouts lists the heartbeat timeouts in use, the most common first. It returns "" without rings.
func Timeouts(s *model.Snapshot) string {
	rings := map[time.Duration][]string{}
	for i := range s.Rings {
		d := time.Duration(s.Rings[i].HeartbeatTimeout)
		rings[d] = append(rings[d], s.Rings[i].Name)
	}
	order := slices.SortedFunc(maps.Keys(rings), func(a, b time.Duration) int {
		return cmp.Or(len(rings[b])-len(rings[a]), cmp.Compare(b, a))
	})
	if len(order) == 0 {
		return ""
	}
	text := "heartbeat timeout " + humanize.Duration(order[0])
	for i, d := range order[1:] {
		sep := ", "
		if i == 0 {
			sep = " ("
		}
		text += sep + humanize.Duration(d) + " for " + strings.Join(rings[d], " and ")
	}
	if len(order) > 1 {
		text += ")"
	}
	return text
}

// YesNo formats a boolean.
func YesNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}

// ViewOf describes where a snapshot comes from.
func ViewOf(s *model.Snapshot) *render.View {
	return &render.View{From: s.From, Addr: s.Addr, At: s.At, Mode: string(s.Mode), Label: s.Label, Note: s.Note}
}

// percentCell shows a percentage. CSV always has a plain number, also where the table has "<0.1%".
func percentCell(p float64) render.Cell {
	return render.Cell{Text: humanize.DecimalPercent(p), CSV: fmt.Sprintf("%.1f%%", p)}
}
