package screen

import (
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/support/shell"
)

// Change is a change requested by the user.
type Change struct {
	Action client.Action
	// Ring is the key of the ring.
	Ring string
	// IDs are instances, owners or partition numbers.
	IDs []string
	// Window and Ask configure a drain, see [client.DrainRequest].
	Window time.Duration
	Ask    []string
	// Everywhere forgets the instances in all rings, and as owners of partitions.
	Everywhere bool
}

// NewChange returns a change with the default settings of its action.
func NewChange(action client.Action, ring string, ids ...string) Change {
	c := Change{Action: action, Ring: ring, IDs: ids}
	if action == client.Drain {
		c.Window = client.DefaultDrainWindow
	}
	return c
}

// Same reports whether two changes have the same action and subjects.
func (c Change) Same(o Change) bool {
	return c.Action == o.Action && c.Ring == o.Ring && slices.Equal(c.IDs, o.IDs) && c.Everywhere == o.Everywhere
}

// Title names the change.
func (c Change) Title() string {
	ids := humanize.List(c.IDs, 3)
	if IsJob(c.Action) {
		return map[client.Action]string{client.DrainInstance: "drain ", client.UndoDrain: "undo the drain of ", client.Rebalance: "rebalance"}[c.Action] + ids
	}
	if c.Action == client.Forget || c.Action == client.RemoveOwner || c.Action == client.RemovePartition {
		return strings.ReplaceAll(string(c.Action), "-", " ") + " " + ids + ternary(c.Everywhere, " everywhere", "")
	}
	return string(c.Action) + " partition " + ids
}

// Command returns the equivalent ringctl command. ring is the short name of the ring.
func (c Change) Command(ring string) string {
	words := []string{"ringctl"}
	switch c.Action {
	case client.DrainInstance:
		return shell.Join(append(append(words, "drain"), c.IDs...)...)
	case client.UndoDrain:
		return shell.Join(append(append(words, "drain", "--undo"), c.IDs...)...)
	case client.Rebalance:
		return "ringctl rebalance" + ternary(ring == "ingester", "", " "+shell.Quote(ring))
	case client.Forget:
		words = append(words, "forget", ternary(c.Everywhere, "--everywhere", ring))
	case client.RemoveOwner:
		words = append(words, "partition", "owner", "remove")
	default:
		words = append(words, "partition", strings.TrimSuffix(string(c.Action), "-partition"))
	}
	words = append(words, c.IDs...)
	if c.Action != client.Forget {
		words = append(words, "--ring", ring)
	}
	if c.Action == client.Drain {
		if c.Window != client.DefaultDrainWindow {
			words = append(words, "--window", c.Window.String())
		}
		if len(c.Ask) > 0 {
			words = append(words, "--ask", strings.Join(c.Ask, ","))
		}
		words = append(words, "--remove", "--follow", "24h")
	}
	return shell.Join(words...)
}

// confirmation is the input that a plan requires. It grows with the danger.
type confirmation struct {
	phrase  string // typed before enter; empty if enter is enough
	warning string
}

// confirmationOf requires enter for changes that can be undone, "yes" for those that
// cannot, and the action with its subject for dangerous ones.
func confirmationOf(p *client.Plan) confirmation {
	if p.Danger == client.Severe {
		verb, _, _ := strings.Cut(string(p.Action), "-")
		return confirmation{phrase: verb + " " + p.Confirm, warning: "This cannot be undone."}
	}
	for i := range p.Steps {
		if s := &p.Steps[i]; !s.Skip && s.Undo == "" {
			return confirmation{phrase: "yes"}
		}
	}
	return confirmation{}
}

// undoOf returns the changes that revert a plan, or none if a step cannot be reverted.
func undoOf(p *client.Plan) []Change {
	var out []Change
	for i := range p.Steps {
		switch s := &p.Steps[i]; {
		case s.Skip:
		case s.Undo == "":
			return nil
		default:
			out = append(out, NewChange(s.Undo, p.Key, s.ID))
		}
	}
	return out
}
