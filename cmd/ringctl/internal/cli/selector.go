package command

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/resolve"
)

// selector selects instances that meet all conditions.
type selector struct {
	states, zones, match []string
	olderThan            time.Duration
}

func (s *selector) addFlags(c *cobra.Command) {
	c.Flags().StringSliceVar(&s.states, "state", nil, "only instances in these `states`: ACTIVE, LEAVING, PENDING, JOINING, healthy, unhealthy, unknown, future")
	c.Flags().StringSliceVar(&s.zones, "zone", nil, "only instances in these `zones`")
	c.Flags().StringSliceVar(&s.match, "match", nil, "only instances whose id matches a shell `pattern`, like 'ingester-1*'")
	c.Flags().Var(durationValue(&s.olderThan, 0), "older-than", "only instances whose last heartbeat is at least this old")
}

func (s *selector) empty() bool {
	return len(s.states) == 0 && len(s.zones) == 0 && len(s.match) == 0 && s.olderThan == 0
}

// instanceStates are the values of --state: states that an instance reports, and judgements of its heartbeat.
func instanceStates() []string {
	return []string{"ACTIVE", "LEAVING", "PENDING", "JOINING", "healthy", "unhealthy", "unknown", "future"}
}

func (s *selector) validate() error {
	for _, m := range s.match {
		if _, err := path.Match(m, ""); err != nil {
			return usageError("invalid --match %q: %w", m, err)
		}
	}
	for _, st := range s.states {
		if !slices.ContainsFunc(instanceStates(), func(s string) bool { return strings.EqualFold(s, st) }) {
			return usageError("invalid --state %q: use %s", st, strings.Join(instanceStates(), ", "))
		}
	}
	return nil
}

// resolveNames corrects the spelling of zones, and warns about zones and patterns that fit no instance.
func (s *selector) resolveNames(names namer, ring string) {
	s.zones = names.zones(ring, s.zones)
	ids := resolve.IDs(names.view, ring)
	for _, pattern := range s.match {
		matches := func(id string) bool {
			ok, _ := path.Match(pattern, id) // validate has checked it
			return ok
		}
		if !slices.ContainsFunc(ids, matches) {
			names.warnUnknown("instance for --match", pattern, ids)
		}
	}
}

func (s *selector) selects(i *model.Instance) bool {
	state := len(s.states) == 0 || slices.ContainsFunc(s.states, func(want string) bool {
		return strings.EqualFold(want, i.State) || strings.EqualFold(want, string(i.Health))
	})
	name := len(s.match) == 0 || slices.ContainsFunc(s.match, func(m string) bool {
		ok, err := path.Match(m, i.ID)
		return ok && err == nil
	})
	return state && name && (len(s.zones) == 0 || slices.Contains(s.zones, i.Zone)) &&
		(s.olderThan == 0 || i.Heartbeat.IsZero() || time.Duration(i.HeartbeatAge) >= s.olderThan)
}
