package screen

import (
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/tui/widget"
)

// IsJob reports whether an action is a drain of an instance, its undoing, or a rebalance.
func IsJob(a client.Action) bool {
	return slices.Contains([]client.Action{client.DrainInstance, client.UndoDrain, client.Rebalance}, a)
}

// RunsLong reports whether an action makes its changes one after the other, and can continue in the background.
func RunsLong(a client.Action) bool { return a == client.Drain || IsJob(a) }

// jobLines lists the stages of a job, below the progress of a rebalance.
func jobLines(t *widget.Theme, s *client.JobStatus, w int) (out []line) {
	if total := s.Moves + s.MovesLeft; s.Action == client.Rebalance && total > 0 {
		out = append(out, append(progressBar(t, s.Moves, total),
			widget.Span{Style: t.Text, Text: fmt.Sprintf(" %d of %s, spread %.1f%%", s.Moves, count(total, "move"), s.Spread)}), nil)
	}
	return append(out, stageLines(t, s.Steps, w)...)
}
