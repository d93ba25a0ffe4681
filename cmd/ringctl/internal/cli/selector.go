package cli

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/resolve"
)

// Selector selects instances that meet all conditions.
type Selector struct {
	states, zones, match []string
	OlderThan            time.Duration
}

// AddFlags adds --state, --zone, --match and --older-than.
func (s *Selector) AddFlags(c *cobra.Command) {
	c.Flags().StringSliceVar(&s.states, "state", nil, "only instances in these `states`: ACTIVE, LEAVING, PENDING, JOINING, healthy, unhealthy, unknown, future")
	c.Flags().StringSliceVar(&s.zones, "zone", nil, "only instances in these `zones`")
	c.Flags().StringSliceVar(&s.match, "match", nil, "only instances whose id matches a shell `pattern`, like 'ingester-1*'")
	c.Flags().Var(DurationValue(&s.OlderThan, 0), "older-than", "only instances whose last heartbeat is at least this old")
}

// Empty reports whether no condition is given.
func (s *Selector) Empty() bool {
	return len(s.states) == 0 && len(s.zones) == 0 && len(s.match) == 0 && s.OlderThan == 0
}

// InstanceStates are the values of --state: states that an instance reports, and judgements of its heartbeat.
func InstanceStates() []string {
	return []string{"ACTIVE", "LEAVING", "PENDING", "JOINING", "healthy", "unhealthy", "unknown", "future",
		"catching-up"}
}

// Validate checks the patterns and the states.
func (s *Selector) Validate() error {
	for _, m := range s.match {
		if _, err := path.Match(m, ""); err != nil {
			return UsageError("invalid --match %q: %w", m, err)
		}
	}
	for _, st := range s.states {
		if !slices.ContainsFunc(InstanceStates(), func(s string) bool { return strings.EqualFold(s, st) }) {
			return UsageError("invalid --state %q: use %s", st, strings.Join(InstanceStates(), ", "))
		}
	}
	return nil
}

// CheckZones returns an error for a zone in which a ring has no instance, and of which it has no tombstone.
func (s *Selector) CheckZones(view *model.Snapshot, ring string) error {
	for _, name := range s.zones {
		_, known := resolve.Zone(view, ring, name)
		hasLeft := func(t model.Tombstone) bool { return strings.EqualFold(t.Zone, name) }
		for _, r := range resolve.Rings(view, ring) {
			known = known || slices.ContainsFunc(r.Tombstones, hasLeft)
		}
		if !known {
			return view.NotFound("zone", name, resolve.ZoneNames(view, ring))
		}
	}
	return nil
}

// ResolveNames corrects the spelling of zones, and warns about zones and patterns that fit no instance.
func (s *Selector) ResolveNames(names Namer, ring string) {
	s.zones = names.Zones(ring, s.zones)
	ids := resolve.IDs(names.View, ring)
	for _, pattern := range s.match {
		matches := func(id string) bool {
			ok, _ := path.Match(pattern, id) // Validate has checked it
			return ok
		}
		if !slices.ContainsFunc(ids, matches) {
			names.WarnUnknown("instance for --match", pattern, ids)
		}
	}
}

// Selects reports whether an instance meets all conditions.
func (s *Selector) Selects(i *model.Instance) bool {
	state := len(s.states) == 0 || slices.ContainsFunc(s.states, func(want string) bool {
		return strings.EqualFold(want, i.State) || strings.EqualFold(want, string(i.Health))
	})
	name := len(s.match) == 0 || slices.ContainsFunc(s.match, func(m string) bool {
		ok, err := path.Match(m, i.ID)
		return ok && err == nil
	})
	return state && name && (len(s.zones) == 0 || slices.Contains(s.zones, i.Zone)) &&
		(s.OlderThan == 0 || i.Heartbeat.IsZero() || time.Duration(i.HeartbeatAge) >= s.OlderThan)
}
