package gossip

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
)

// Marks are not enough for a join. A cluster on a copy of the storage has the marks of the original, and its addresses
// too. A node that restarts after the storage was emptied has a mark that its cluster has never seen.
//
// So a node adds a probe to its storage, and requests an exchange of state under that mark alone. The other node then
// reads its storage, as for any unknown mark, and responds only if it finds the probe there. An address that no
// operator has named is joined only with that proof. A seed is joined without it if the storage fails, because a
// cluster must be able to start then. That ends once a seed has turned out to use a copy: staging with the join_members
// of production tries again and again, and must not get in while production restarts or cannot read its bucket.

// storageVerdict holds the result of comparing the storage of another node with the storage of this node.
type storageVerdict int

const (
	storageUnknown storageVerdict = iota
	storageSame
	storageDiffers
)

const (
	// proofTimeout bounds a proof, which makes three requests to the storage in a row.
	proofTimeout = 15 * time.Second
	// doubtTimeout bounds the delay of a start for writing a probe that could only contradict equal marks.
	doubtTimeout = 3 * time.Second
)

func otherClusterAt(addr string) error {
	return fmt.Errorf("%s: %w; %s", addr, errOtherCluster, otherClusterHint)
}

// compareStorage finds out whether the node that has returned a view uses the storage of this node. If so, the marks
// in the view count as marks of this cluster from now on.
func (c *Cluster) compareStorage(ctx context.Context, view *View) storageVerdict {
	marks := marksOf(view.Nodes)
	if c.kin.Probe == nil && c.kin.has(marks) {
		return storageSame
	}
	if c.kin.Probe == nil || !checksMarks(view) {
		return storageUnknown
	}
	id, err := c.kin.Probe(ctx)
	if err != nil {
		c.log.Debug("gossip: cannot compare the storage", "addr", view.From, "err", err)
		return storageUnknown
	}
	sender := view.Nodes[0] // for its versions
	sender.Name = c.name + "/probe"
	sender.Meta = wire.Meta{Instance: "probe", Storage: c.kin.markOf(id)}
	request, err := wire.AppendPullAs(nil, sender)
	if err != nil {
		return storageUnknown
	}
	// A node that cannot read its storage keeps trying until its deadline. To give up earlier tells that from a refusal.
	d := c.dialer()
	d.Timeout = max(c.cfg.PacketWriteTimeout, c.cfg.StreamTimeout) * 4 / 5
	_, _, err = d.pull(ctx, view.From, request, nil)
	switch {
	case errors.Is(err, ErrRefused):
		return storageDiffers
	case err != nil:
		return storageUnknown
	}
	for _, mark := range marks {
		c.kin.addMember(mark)
	}
	return storageSame
}

// checksMarks reports whether the node that has returned a view has a mark. A node without one accepts every probe.
func checksMarks(view *View) bool {
	alive := slices.DeleteFunc(slices.Clone(view.Nodes), func(n wire.Node) bool { return n.State != wire.NodeAlive })
	if at := slices.IndexFunc(alive, func(n wire.Node) bool { return n.Addr == view.From }); at >= 0 {
		return alive[at].Meta.Storage != ""
	}
	return len(alive) > 0 && len(marksOf(alive)) == len(alive) // it is known by another address
}

// checkSeed returns an error unless this node may join the seed that has returned a view.
func (c *Cluster) checkSeed(ctx context.Context, view *View) error {
	if c.kin == nil {
		return nil
	}
	marks := marksOf(view.Nodes)
	needsProof := c.kin.hasMetCopy.Load()
	if len(marks) == 0 && !needsProof {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, proofTimeout)
	defer cancel()
	looksAlike := c.kin.has(marks)
	if looksAlike && !needsProof && !c.kin.canProbe(ctx) {
		return nil
	}
	switch c.compareStorage(ctx, view) {
	case storageSame:
		return nil
	case storageDiffers:
		if looksAlike {
			c.kin.hasMetCopy.Store(true)
		}
	case storageUnknown:
		if !needsProof && c.kin.knowsSince(ctx, time.Now(), marks) {
			return nil
		}
	}
	return otherClusterAt(view.From)
}

// canProbe reports whether the storage takes a probe without much delay. The next call of Probe returns the same one.
func (k *kin) canProbe(ctx context.Context) bool {
	if k.Probe == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, doubtTimeout)
	defer cancel()
	_, err := k.Probe(ctx)
	return err == nil
}

// joinSeed joins the node at an address that the configuration names, unless that node has another storage.
func (c *Cluster) joinSeed(ctx context.Context, addr string) (joined bool, _ error) {
	if c.kin != nil && c.kin.Probe != nil && !slices.Contains(c.otherMembers(), addr) {
		view, err := c.dialer().Pull(ctx, addr)
		if err == nil {
			err = c.checkSeed(ctx, view)
		}
		if err != nil {
			return false, err
		}
	}
	n, err := c.ml.Join([]string{addr})
	return n > 0, err
}

// NameWithProof is [Cluster.NameInCalls] for a call to an address that only the storage or a file has named. The
// receiver admits the call only if it uses the storage of this node now.
func (c *Cluster) NameWithProof(ctx context.Context) (string, error) {
	if c.kin == nil || c.kin.Probe == nil {
		return "", errors.New("this node cannot prove which storage it uses")
	}
	id, err := c.kin.Probe(ctx)
	if err != nil {
		return "", err
	}
	return c.kin.markOf(id) + " " + c.cfg.ClusterLabel, nil
}
