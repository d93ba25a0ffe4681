package gossip

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// Identity tells a cluster from others that have the same label. Its source is the storage that the nodes share.
type Identity struct {
	// IDs belong to the storage of this node; it publishes the first. There are several if nodes have found a new
	// storage at the same moment, and Reread finds those that were added since. Each has at most 32 letters or digits.
	IDs    []string
	Reread func(context.Context) ([]string, error)
	// Probe returns an ID that it has just added to the storage, and that Reread finds. A copy of the storage has the
	// same IDs, but not this one. If Probe is nil, the storage cannot be copied, and IDs are proof enough.
	Probe func(context.Context) (string, error)
	// Shared tells object storage from a directory. The two are never the same storage, even if one has the other's IDs.
	Shared bool
}

// Nodes publish their ID as a mark: one of these letters, for shared or local storage, followed by the ID.
const (
	sharedMark = "s"
	localMark  = "l"
)

// markSeparator precedes the mark in the sender's address of a packet. Other programs only log that address, because
// every ping names its source itself.
const markSeparator = "#"

var errOtherCluster = errors.New("it belongs to a cluster with another bucket")

// kin decides which nodes belong to this cluster. A nil kin accepts all. Safe for concurrent use.
//
// Two clusters meet when one gets an address that the other still contacts, as a member or as a seed. All state
// travels in packets and in exchanges of the whole state. So every packet carries the mark of its sender, every
// exchange has the marks of the sender's members, and the receiver refuses both unless it knows one of these marks.
// It knows those of its storage, and those of all nodes that have been its members.
//
// Messages without a mark are accepted: they come from dskit or from ringctl.
type kin struct {
	Identity
	own string
	// hasMetCopy says that a seed with the marks of this node has had another storage.
	hasMetCopy atomic.Bool

	mu    sync.Mutex
	marks map[string]bool
	named []string // the first of them that were published, see [Cluster.NameInCalls]

	reread    chan time.Time // holds when Reread last began; empty while a call runs or waits
	hasFailed bool           // that call has failed; only the goroutine that has emptied reread uses it
}

func newKin(identity *Identity) *kin {
	if identity == nil || len(identity.IDs) == 0 {
		return nil
	}
	k := &kin{Identity: *identity, marks: map[string]bool{}, reread: make(chan time.Time, 1)}
	k.reread <- time.Time{}
	k.own = k.markOf(identity.IDs[0])
	k.named = []string{k.own}
	k.addIDs(identity.IDs)
	return k
}

func (k *kin) markOf(id string) string {
	if k.Shared {
		return sharedMark + id
	}
	return localMark + id
}

func (k *kin) mark() string {
	if k == nil {
		return ""
	}
	return k.own
}

func (k *kin) addIDs(ids []string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, id := range ids {
		k.marks[k.markOf(id)] = true
	}
}

// addMember learns the mark of another node of the cluster.
func (k *kin) addMember(mark string) {
	if k == nil || mark == "" {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(k.named) < maxNamedMarks && !slices.Contains(k.named, mark) {
		k.named = append(k.named, mark)
	}
	k.marks[mark] = true
}

const (
	// rereadPeriod limits the requests to the storage that the packets of another cluster cause.
	rereadPeriod = time.Second
	// joinRereadPeriod is that limit for nodes that join. It is shorter, because each of them waits for a read that finds
	// its probe.
	joinRereadPeriod = 200 * time.Millisecond
)

// has reports whether one of the marks is known to belong to this cluster.
func (k *kin) has(marks []string) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.ContainsFunc(marks, func(m string) bool { return k.marks[m] })
}

// knows is has, but first reads the storage again for unknown marks, if that is due.
func (k *kin) knows(ctx context.Context, marks ...string) bool {
	if k.has(marks) {
		return true
	}
	select {
	case last := <-k.reread:
		if time.Since(last) >= rereadPeriod {
			last, _ = k.read(ctx) // without the storage the sender is refused, and tries again
		}
		k.reread <- last
	default:
	}
	return k.has(marks)
}

// knowsSince is knows, but waits for a successful read of the storage that began after the marks were received. An
// earlier one may lack the ID of a node that has only just started. So unless ctx has ended, false means that the
// storage lacks the marks.
func (k *kin) knowsSince(ctx context.Context, received time.Time, marks []string) bool {
	for !k.has(marks) && ctx.Err() == nil {
		if k.readSince(ctx, received, marks) {
			break
		}
	}
	return k.has(marks)
}

// readSince reads the storage once, and reports whether a read that began after a time has succeeded.
func (k *kin) readSince(ctx context.Context, since time.Time, marks []string) bool {
	select {
	case last := <-k.reread:
		isNeedless := k.has(marks) || (last.After(since) && !k.hasFailed)
		if !isNeedless && clock.Sleep(ctx, joinRereadPeriod-time.Since(last)) == nil {
			last, isNeedless = k.read(ctx)
		}
		k.reread <- last
		return isNeedless
	case <-ctx.Done():
		return false
	}
}

// read adds the IDs of the storage, and returns when it began. The caller has emptied k.reread.
func (k *kin) read(ctx context.Context) (began time.Time, ok bool) {
	began = time.Now()
	if k.Reread != nil {
		ids, err := k.Reread(ctx)
		k.addIDs(ids)
		k.hasFailed = err != nil
	}
	return began, !k.hasFailed
}

// admitPacket takes the sender's address as a packet has it, and returns it without the mark.
func (k *kin) admitPacket(ctx context.Context, from string) (addr string, _ error) {
	addr, mark, marked := strings.Cut(from, markSeparator)
	if k != nil && marked && !k.knows(ctx, mark) {
		return "", fmt.Errorf("from %s: %w", addr, errOtherCluster)
	}
	return addr, nil
}

func marksOf(nodes []wire.Node) (marks []string) {
	for _, n := range nodes {
		if n.Meta.Storage != "" {
			marks = append(marks, n.Meta.Storage)
		}
	}
	return marks
}

// admitExchange returns an error if a request on a stream is an exchange of state with another cluster.
//
// Two different storages are never one cluster, because no node would find the blocks of the other.
func (c *Cluster) admitExchange(ctx context.Context, request []byte) error {
	if c.kin == nil {
		return nil
	}
	nodes := wire.ExchangedNodes(request)
	marks, received := marksOf(nodes), time.Now()
	if len(marks) == 0 || c.kin.knows(ctx, marks...) || c.kin.knowsSince(ctx, received, marks) {
		return nil
	}
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("read the IDs of the storage: %w", err)
	}
	c.log.Warn("gossip: refused a node of another cluster, which has the same label and another bucket",
		"node", nodes[0].Name, "addr", nodes[0].Addr, "hint", otherClusterHint)
	return errOtherCluster
}

const otherClusterHint = "give all nodes the same bucket in storage.trace, which with the backend local is one " +
	"shared directory; a cluster on a copy of the bucket needs memberlist.join_members of its own"

// maxUnmarked bounds the responses that kinFirst waits for: in a cluster of another product, no node has a mark.
const maxUnmarked = 8

// kinFirst returns the seeds to contact, in order.
//
// A node that is alone looks for its own cluster before it contacts a seed without a mark, which may belong to any
// cluster. It never contacts a seed with another storage.
func (c *Cluster) kinFirst(ctx context.Context, seeds []string) (ordered []string, last error) {
	if c.kin == nil || c.roster.count() > 1 {
		return seeds, nil
	}
	var unmarked []string
	for i, addr := range seeds {
		view, err := c.dialer().Pull(ctx, addr)
		if err != nil {
			last = err
			continue
		}
		if marks := marksOf(view.Nodes); len(marks) == 0 {
			unmarked = append(unmarked, addr)
		} else if c.kin.has(marks) || c.checkSeed(ctx, view) == nil {
			return slices.Concat(seeds[i:i+1], unmarked, seeds[i+1:]), nil
		} else {
			last = otherClusterAt(addr)
		}
		if len(unmarked) == maxUnmarked {
			break
		}
	}
	return unmarked, last
}
