package register

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Prefix precedes the names of the records in the bucket.
const Prefix = "~replicas/"

// states lists the states in the order in which they replace each other within one version.
var states = []ringapi.HolderState{
	ringapi.HolderHolds, ringapi.HolderForgotten, ringapi.HolderLost, ringapi.HolderUploaded, ringapi.HolderCopied,
	ringapi.HolderEmpty,
}

// object is one version of a record in the bucket. Each change has a new name, and the greatest name of a disk wins.
// So any process may write any of them at any time, also to a store that has no conditional write.
type object struct {
	disk     string
	version  int64
	state    int // index in states
	modified time.Time
}

func objectOf(h *ringapi.Holder) object {
	return object{disk: h.Disk, version: h.Version, state: slices.Index(states, h.State)}
}

func (o object) compare(other object) int {
	return cmp.Or(cmp.Compare(o.version, other.version), cmp.Compare(o.state, other.state))
}

func (o object) name() string {
	return fmt.Sprintf("%s%s.%016x.%d", Prefix, o.disk, o.version, o.state)
}

// isClosed reports whether the name says all that matters, so that the object need not be read.
func (o object) isClosed() bool {
	return states[o.state] == ringapi.HolderCopied || states[o.state] == ringapi.HolderEmpty
}

func (o object) mayHold() bool { return mayHold(&ringapi.Holder{State: states[o.state]}) }

func (o object) isOlderThan(age time.Duration) bool {
	return !o.modified.IsZero() && time.Since(o.modified) > age
}

var objectName = regexp.MustCompile(`^` + Prefix + `([0-9a-f]{12})\.([0-7][0-9a-f]{15})\.([0-5])$`)

// list returns the objects of each disk, the latest last.
func list(ctx context.Context, b bucket.Bucket) (map[string][]object, error) {
	found := map[string][]object{}
	err := b.List(ctx, Prefix, func(o bucket.Object) error {
		if parts := objectName.FindStringSubmatch(o.Name); parts != nil {
			version, _ := strconv.ParseInt(parts[2], 16, 64) // the pattern admits only valid numbers
			found[parts[1]] = append(found[parts[1]], object{parts[1], version, int(parts[3][0] - '0'), o.Modified})
		}
		return nil
	})
	for _, objects := range found {
		slices.SortFunc(objects, object.compare)
	}
	return found, err
}

const maxObjectSize = 16 << 10

// read returns the record in an object. A damaged object stands for a disk that may have the only copy of any
// span until then.
func read(ctx context.Context, b bucket.Bucket, o object) (h entry, _ error) {
	text, err := bucket.ReadAll(ctx, b, o.name(), maxObjectSize)
	if err != nil {
		return h, err
	}
	if checksum.CheckJSON(text) != nil || json.Unmarshal(text, &h) != nil || objectOf(&h.Holder).name() != o.name() {
		h = entry{}
		h.Holder = ringapi.Holder{
			Disk: o.disk, Version: o.version, State: states[o.state], Ring: ringapi.HeldByIngesters, Instance: "disk-" + o.disk,
			From: time.Unix(0, 0).UTC(), To: o.modified.Add(2 * ringapi.HolderStep).UTC(), Copies: 1,
		}
	}
	return h, nil
}

func write(ctx context.Context, b bucket.Bucket, h *entry) error {
	text, err := json.Marshal(h)
	if err != nil {
		return err
	}
	text = checksum.AddToJSON(text)
	return b.Put(ctx, objectOf(&h.Holder).name(), bytes.NewReader(text), int64(len(text)))
}

// maxAddresses bounds the records that a new node reads before it joins.
const maxAddresses = 8

// Addresses returns the gossip addresses in the latest records of a bucket. A new node can join through them while its
// seeds are down.
func Addresses(ctx context.Context, b bucket.Bucket) (addrs []string) {
	found, _ := list(ctx, b) // without the bucket, the node has only its seeds
	var latest []object
	for _, objects := range found {
		if o := objects[len(objects)-1]; states[o.state] == ringapi.HolderHolds || states[o.state] == ringapi.HolderEmpty {
			latest = append(latest, o)
		}
	}
	slices.SortFunc(latest, func(a, b object) int { return cmp.Or(a.state-b.state, b.compare(a)) })
	for _, o := range latest[:min(len(latest), maxAddresses)] {
		if h, err := read(ctx, b, o); err == nil && h.Gossip != "" && !slices.Contains(addrs, h.Gossip) {
			addrs = append(addrs, h.Gossip)
		}
	}
	return addrs
}
