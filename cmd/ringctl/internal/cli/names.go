package cli

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/ops/resolve"
)

// Namer turns a user's input into the exact names of one view. It prints each resolved name, and warns about
// filters that name nothing.
type Namer struct {
	View *model.Snapshot
	out  *Printer
}

// NamesIn returns the names of a view.
func (f *Factory) NamesIn(s *model.Snapshot) Namer { return Namer{s, f.Out} }

// ClientAndNames returns a client and the names of its cluster.
func (f *Factory) ClientAndNames(ctx context.Context) (*client.Client, Namer, error) {
	cl, err := f.Cluster.Client(ctx)
	if err != nil {
		return nil, Namer{}, err
	}
	s, err := cl.Snapshot(ctx)
	return cl, f.NamesIn(s), err
}

// Ring returns the exact name of a ring.
func (n Namer) Ring(name string) string {
	name, _ = resolve.Ring(n.View, name)
	return name
}

// Instances returns the IDs that words stand for, in a ring or in all rings.
func (n Namer) Instances(ring string, words ...string) ([]string, error) {
	var ids []string
	for _, name := range resolve.Split(n.View, words...) {
		id, err := resolve.Instance(n.View, ring, name)
		if err != nil {
			return nil, err
		}
		if id != name {
			n.out.Once("%q is instance %s", name, id)
		}
		if !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids, nil
}

// Instance is [Namer.Instances] for a command that takes exactly one.
func (n Namer) Instance(ring string, words ...string) (string, error) {
	ids, err := n.Instances(ring, words...)
	if err != nil {
		return "", err
	}
	if len(ids) != 1 {
		return "", UsageError("this command takes one instance, not %d", len(ids))
	}
	return ids[0], nil
}

// Zones returns the exact names of zones. It warns about those that the ring lacks, and keeps them.
func (n Namer) Zones(ring string, names []string) []string {
	var out []string
	for _, name := range names {
		zone, known := resolve.Zone(n.View, ring, name)
		if !known {
			n.WarnUnknown("zone", name, resolve.ZoneNames(n.View, ring))
		}
		out = append(out, zone)
	}
	return out
}

// WarnUnknown says that the cluster has nothing of this name, and which names it has.
func (n Namer) WarnUnknown(what, name string, known []string) {
	n.out.Once("warning: no such %s: %q; %s", what, name, model.HintOf(model.NotFound(what, name, known)))
}

// CutRing separates a leading ring from the instances after it. A word that is both a ring and the ID of an instance
// is the instance, and the ring is "" then.
func (n Namer) CutRing(words []string) (ring string, rest []string) {
	ring, isRing := resolve.Ring(n.View, First(words))
	if !isRing || resolve.IsID(n.View, words[0]) {
		return "", words
	}
	return ring, words[1:]
}

// ringChoice selects how a command finds its ring if the user names none.
type ringChoice int

const (
	OnlyRing ringChoice = iota // for changes: no other ring may fit
	MainRing                   // for commands that show something: see [resolve.Main]
)

// RingOf returns the ring that has all of these instances.
func (n Namer) RingOf(choice ringChoice, ids ...string) (*model.Ring, error) {
	for _, id := range ids {
		if len(resolve.RingsWith(n.View, id)) == 0 {
			return nil, n.View.NotFound("instance", id, resolve.IDs(n.View, ""))
		}
	}
	rings := resolve.RingsWith(n.View, ids...)
	if len(rings) == 1 {
		return rings[0], nil
	}
	var names []string
	for _, r := range rings {
		names = append(names, r.Name)
	}
	switch main := resolve.Main(rings); {
	case len(n.View.Rings) == 0:
		return nil, model.Fail(model.CodeNotFound, "", n.View.MissingRings(), "no ring was found")
	case len(rings) == 0:
		return nil, UsageError("no ring has all of %s; name the instances of one ring", model.JoinSome(ids))
	case main != nil && choice == MainRing:
		n.out.Once("using ring %s; name a ring to choose among %s", main.Name, strings.Join(names, ", "))
		return main, nil
	}
	return nil, model.Fail(model.CodeUsage, "", "name one of "+strings.Join(names, ", "),
		"%w, because %d rings fit", ErrSeveralRings, len(rings))
}

// ErrSeveralRings means that the user has to name a ring.
var ErrSeveralRings = errors.New("missing argument: RING")

// WithoutMissing returns the arguments [RING] MEMBER... without the instances that are in no ring. After a ring, they
// all stay, because other views may have them.
func (n Namer) WithoutMissing(words []string) []string {
	if ring, _ := n.CutRing(words); ring != "" {
		return words
	}
	if len(words) > 1 && !n.IsInstance(words[0]) && slices.ContainsFunc(words[1:], n.IsInstance) {
		n.out.Once("warning: %q is neither a ring nor an instance", words[0])
		return words // it may be a misspelt ring, which must not widen the search
	}
	return slices.DeleteFunc(resolve.Split(n.View, words...), func(word string) bool { return !n.IsInstance(word) })
}

// OptionalRing returns the named ring, or for "" the one that has these instances.
func (n Namer) OptionalRing(choice ringChoice, name string, ids ...string) (*model.Ring, error) {
	if name == "" {
		return n.RingOf(choice, ids...)
	}
	return FindRing(n.View, name)
}

// RingAndInstances reads the arguments [RING] MEMBER..., of which the first is a ring if it can be one and others
// follow. A ring that this view lacks is returned as typed.
func (n Namer) RingAndInstances(choice ringChoice, words []string) (ring string, ids []string, err error) {
	ring, isRing := resolve.Ring(n.View, words[0])
	if isRing && len(words) == 1 && !resolve.IsID(n.View, words[0]) {
		return "", nil, UsageError("%s is a ring; name instances after it", ring)
	}
	if len(words) > 1 && (isRing || !n.IsInstance(words[0])) {
		ids, err = n.Instances(ring, words[1:]...)
		return ring, ids, err
	}
	if ids, err = n.Instances("", words...); err != nil {
		return "", nil, err
	}
	r, err := n.RingOf(choice, ids...)
	if err != nil {
		return "", nil, err
	}
	return r.Name, ids, nil
}

// IsInstance reports whether a word stands for at least one instance.
func (n Namer) IsInstance(word string) bool {
	ids, err := resolve.Instances(n.View, "", word)
	return err != nil || slices.ContainsFunc(ids, func(id string) bool { return resolve.IsID(n.View, id) })
}

// SnapshotFrom reads the view of a node by its gossip name or address, or else by any name of its instances.
func SnapshotFrom(ctx context.Context, cl *client.Client, name string) (*model.Snapshot, error) {
	s, err := cl.SnapshotFrom(ctx, name)
	if err == nil {
		return s, nil
	}
	seed, noView := cl.Snapshot(ctx)
	if noView != nil {
		return nil, err
	}
	node, unclear := resolve.Node(seed, name)
	switch {
	case unclear != nil && model.CodeOf(err) == model.CodeNotFound:
		return nil, unclear
	case unclear != nil || node == name:
		return nil, err
	}
	return cl.SnapshotFrom(ctx, node)
}

// CutAbsent separates the names of absent replicas from other words, because no ring can resolve them.
func (n Namer) CutAbsent(words []string, areNames bool) (absent []ringapi.Absence, rest []string) {
	if !areNames {
		return nil, words
	}
	absent = slices.DeleteFunc(n.View.Absent(""), func(a ringapi.Absence) bool {
		return !slices.Contains(words, a.Name) || resolve.IsID(n.View, a.Name)
	})
	return absent, slices.DeleteFunc(slices.Clone(words), func(word string) bool {
		return slices.ContainsFunc(absent, func(a ringapi.Absence) bool { return a.Name == word })
	})
}
