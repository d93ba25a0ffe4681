package command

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

// namer turns a user's input into the exact names of one view. It prints each resolved name, and warns about
// filters that name nothing.
type namer struct {
	view *model.Snapshot
	out  *printer
}

func (f *factory) namesIn(s *model.Snapshot) namer { return namer{s, f.out} }

// clientAndNames returns a client and the names of its cluster.
func (f *factory) clientAndNames(ctx context.Context) (*client.Client, namer, error) {
	cl, err := f.cluster.client(ctx)
	if err != nil {
		return nil, namer{}, err
	}
	s, err := cl.Snapshot(ctx)
	return cl, f.namesIn(s), err
}

// ring returns the exact name of a ring.
func (n namer) ring(name string) string {
	name, _ = resolve.Ring(n.view, name)
	return name
}

// instances returns the IDs that words stand for, in a ring or in all rings.
func (n namer) instances(ring string, words ...string) ([]string, error) {
	var ids []string
	for _, name := range resolve.Split(n.view, words...) {
		id, err := resolve.Instance(n.view, ring, name)
		if err != nil {
			return nil, err
		}
		if id != name {
			n.out.once("%q is instance %s", name, id)
		}
		if !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids, nil
}

// instance is instances for a command that takes exactly one.
func (n namer) instance(ring string, words ...string) (string, error) {
	ids, err := n.instances(ring, words...)
	if err != nil {
		return "", err
	}
	if len(ids) != 1 {
		return "", usageError("this command takes one instance, not %d", len(ids))
	}
	return ids[0], nil
}

// zones returns the exact names of zones. It warns about those that the ring lacks, and keeps them.
func (n namer) zones(ring string, names []string) []string {
	var out []string
	for _, name := range names {
		zone, known := resolve.Zone(n.view, ring, name)
		if !known {
			n.warnUnknown("zone", name, resolve.ZoneNames(n.view, ring))
		}
		out = append(out, zone)
	}
	return out
}

// warnUnknown says that the cluster has nothing of this name, and which names it has.
func (n namer) warnUnknown(what, name string, known []string) {
	n.out.once("warning: no such %s: %q; %s", what, name, model.HintOf(model.NotFound(what, name, known)))
}

// cutRing separates a leading ring from the instances after it. A word that is both a ring and the ID of an instance
// is the instance, and the ring is "" then.
func (n namer) cutRing(words []string) (ring string, rest []string) {
	ring, isRing := resolve.Ring(n.view, first(words))
	if !isRing || resolve.IsID(n.view, words[0]) {
		return "", words
	}
	return ring, words[1:]
}

// ringChoice selects how a command finds its ring if the user names none.
type ringChoice int

const (
	onlyRing ringChoice = iota // for changes: no other ring may fit
	mainRing                   // for commands that show something: see [resolve.Main]
)

// ringOf returns the ring that has all of these instances.
func (n namer) ringOf(choice ringChoice, ids ...string) (*model.Ring, error) {
	for _, id := range ids {
		if len(resolve.RingsWith(n.view, id)) == 0 {
			return nil, n.view.NotFound("instance", id, resolve.IDs(n.view, ""))
		}
	}
	rings := resolve.RingsWith(n.view, ids...)
	if len(rings) == 1 {
		return rings[0], nil
	}
	var names []string
	for _, r := range rings {
		names = append(names, r.Name)
	}
	switch main := resolve.Main(rings); {
	case len(n.view.Rings) == 0:
		return nil, model.Fail(model.CodeNotFound, "", n.view.MissingRings(), "no ring was found")
	case len(rings) == 0:
		return nil, usageError("no ring has all of %s; name the instances of one ring", model.JoinSome(ids))
	case main != nil && choice == mainRing:
		n.out.once("using ring %s; name a ring to choose among %s", main.Name, strings.Join(names, ", "))
		return main, nil
	}
	return nil, model.Fail(model.CodeUsage, "", "name one of "+strings.Join(names, ", "),
		"%w, because %d rings fit", errSeveralRings, len(rings))
}

// errSeveralRings means that the user has to name a ring.
var errSeveralRings = errors.New("missing argument: RING")

// withoutMissing returns the arguments [RING] MEMBER... without the instances that are in no ring. After a ring, they
// all stay, because other views may have them.
func (n namer) withoutMissing(words []string) []string {
	if ring, _ := n.cutRing(words); ring != "" {
		return words
	}
	if len(words) > 1 && !n.isInstance(words[0]) && slices.ContainsFunc(words[1:], n.isInstance) {
		n.out.once("warning: %q is neither a ring nor an instance", words[0])
		return words // it may be a misspelt ring, which must not widen the search
	}
	return slices.DeleteFunc(resolve.Split(n.view, words...), func(word string) bool { return !n.isInstance(word) })
}

// optionalRing returns the named ring, or for "" the one that has these instances.
func (n namer) optionalRing(choice ringChoice, name string, ids ...string) (*model.Ring, error) {
	if name == "" {
		return n.ringOf(choice, ids...)
	}
	return findRing(n.view, name)
}

// ringAndInstances reads the arguments [RING] MEMBER..., of which the first is a ring if it can be one and others
// follow. A ring that this view lacks is returned as typed.
func (n namer) ringAndInstances(choice ringChoice, words []string) (ring string, ids []string, err error) {
	ring, isRing := resolve.Ring(n.view, words[0])
	if isRing && len(words) == 1 && !resolve.IsID(n.view, words[0]) {
		return "", nil, usageError("%s is a ring; name instances after it", ring)
	}
	if len(words) > 1 && (isRing || !n.isInstance(words[0])) {
		ids, err = n.instances(ring, words[1:]...)
		return ring, ids, err
	}
	if ids, err = n.instances("", words...); err != nil {
		return "", nil, err
	}
	r, err := n.ringOf(choice, ids...)
	if err != nil {
		return "", nil, err
	}
	return r.Name, ids, nil
}

// isInstance reports whether a word stands for at least one instance.
func (n namer) isInstance(word string) bool {
	ids, err := resolve.Instances(n.view, "", word)
	return err != nil || slices.ContainsFunc(ids, func(id string) bool { return resolve.IsID(n.view, id) })
}

// snapshotFrom reads the view of a node by its gossip name or address, or else by any name of its instances.
func snapshotFrom(ctx context.Context, cl *client.Client, name string) (*model.Snapshot, error) {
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

// cutAbsent separates the names of absent replicas from other words, because no ring can resolve them.
func (n namer) cutAbsent(words []string, areNames bool) (absent []ringapi.Absence, rest []string) {
	if !areNames {
		return nil, words
	}
	absent = slices.DeleteFunc(n.view.Absent(""), func(a ringapi.Absence) bool {
		return !slices.Contains(words, a.Name) || resolve.IsID(n.view, a.Name)
	})
	return absent, slices.DeleteFunc(slices.Clone(words), func(word string) bool {
		return slices.ContainsFunc(absent, func(a ringapi.Absence) bool { return a.Name == word })
	})
}
