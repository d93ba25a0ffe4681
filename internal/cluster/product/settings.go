package product

import (
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/support/humanize"
)

// Config is the configuration of a process.
type Config interface {
	// Value returns the setting under a path such as "server.grpc_listen_port"; nil if there is none.
	Value(path string) any
}

// Condition is a statement about one setting. A condition without a path always holds.
type Condition struct {
	Path string
	// Is is the value for which the condition holds, or [Positive].
	Is any
	// Default is true if it holds without configuration.
	Default bool
	// Of is the component whose processes decide; "" means the instances of the ring, or without them the distributors.
	Of string
}

// Positive stands for any duration above zero in [Condition].Is.
type Positive struct{}

// Holds evaluates the condition. If the configuration does not show the setting, the default counts and known is false.
func (c Condition) Holds(cfg Config) (holds, known bool) {
	if c.Path == "" {
		return true, true
	}
	value := cfg.Value(c.Path)
	switch {
	case value == nil:
		return c.Default, false
	case c.Is == Positive{}:
		return Duration(value) > 0, true
	}
	return fmt.Sprint(value) == fmt.Sprint(c.Is), true
}

// Shown reports whether the configuration shows that the condition holds.
func (c Condition) Shown(cfg Config) bool {
	holds, known := c.Holds(cfg)
	return holds && known
}

// Duration converts the value of a setting, in Go's or Prometheus' notation. It is zero for any other value.
func Duration(value any) time.Duration {
	text, _ := value.(string)
	d, _ := humanize.ParseDuration(text)
	return d
}

// Wait is a time that follows from settings: the longest term of Longest, plus all terms of Plus.
type Wait struct{ Longest, Plus []Term }

// Term is a setting with a duration.
type Term struct {
	Path    string
	Default time.Duration
	// Times multiplies it; zero means once.
	Times int
}

// IsZero reports whether the wait has no term.
func (w Wait) IsZero() bool { return len(w.Longest)+len(w.Plus) == 0 }

// In evaluates the wait with the longest value that any configuration has for each term, or else with its default. read
// is true if a configuration shows one of the terms.
func (w Wait) In(configs ...Config) (d time.Duration, read bool) {
	value := func(t Term) time.Duration {
		longest, shown := time.Duration(0), false
		for _, cfg := range configs {
			if v := cfg.Value(t.Path); v != nil {
				longest, shown = max(longest, Duration(v)), true
			}
		}
		if !shown {
			longest = t.Default
		}
		read = read || shown
		return longest * time.Duration(max(t.Times, 1))
	}
	for _, t := range w.Longest {
		d = max(d, value(t))
	}
	for _, t := range w.Plus {
		d += value(t)
	}
	return d, read
}

// Settings returns the paths of all settings that the conditions and waits of the descriptions read, sorted.
func Settings() []string {
	var paths []string
	for _, p := range append(All(), &unknown) {
		for i := range p.Rings {
			paths = append(paths, p.Rings[i].settings()...)
		}
		paths = append(paths, p.Load.settings()...)
		if p.Index != nil {
			paths = append(paths, p.Index.Fallback)
		}
		for i := range p.Signs {
			paths = append(paths, p.Signs[i].After.settings()...)
		}
		for _, c := range p.Components {
			paths = append(paths, c.Address)
		}
	}
	slices.Sort(paths)
	return slices.DeleteFunc(slices.Compact(paths), func(path string) bool { return path == "" })
}

func (r *Ring) settings() (paths []string) {
	conditions, waits := slices.Concat(r.Unused, r.ListsOnly), []Wait{}
	for _, cost := range r.Costs {
		conditions = append(conditions, cost.When)
	}
	if i := r.Ingesters; i != nil {
		paths, waits = append(paths, i.ExtendWrites), append(waits, i.RecentData)
		conditions = append(conditions, i.StaysInactive...)
		if i.TokenDrain != nil {
			conditions = append(conditions, i.TokenDrain.Unless...)
		}
	}
	if s := r.Storage; s != nil {
		paths, conditions = append(paths, s.Folder), append(conditions, s.Flushes...)
	}
	if e := r.Exit; e != nil {
		paths, waits = append(paths, e.Needs), append(waits, e.Visible)
	}
	if p := r.Partitions; p != nil {
		waits = append(waits, p.Lookback, p.NewBlock)
	}
	for _, c := range conditions {
		paths = append(paths, c.Path)
	}
	for _, w := range waits {
		paths = append(paths, w.settings()...)
	}
	return paths
}

func (w Wait) settings() (paths []string) {
	for _, t := range slices.Concat(w.Longest, w.Plus) {
		paths = append(paths, t.Path)
	}
	return paths
}
