// Package product describes the products whose rings ringctl operates, one file each. All that differs between them is
// here, as data: no other code names a product.
//
// To add a product, write its description and list it in [All] and [Recognize]. Each entry cites the file of the
// product that it was read from, so that it can be checked against a newer version.
package product

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// Product describes one product. Descriptions are shared and must not be changed.
type Product struct {
	// Name is the value of --product, Title the name in messages.
	Name, Title string
	// KeysOf names the product whose keys this one has inherited. Keys alone then suggest that product.
	KeysOf string
	// Mark is a setting or section by which [Recognize] tells its configuration from those of the products after it.
	Mark string
	// ConfigPage is the path at which a process serves its configuration.
	ConfigPage string
	// HTTPPorts are those of its defaults and charts.
	HTTPPorts []int
	// Targets lists the components of each target that has several. [Everything] stands for all components.
	Targets map[string][]string
	Rings   []Ring
	// Components are those that requests pass, and that may be in no ring.
	Components []Component
	// BareRings suggest the product if a cluster has exactly these rings, although other products have them too.
	BareRings []string
	// ChartPrefixes are those that its charts and guides use for rings besides the defaults.
	ChartPrefixes []string
	// OtherKeys are the prefixes of its keys that are not rings.
	OtherKeys []string
	// StillServing are parts of the texts with which /ready gives 503 although the process serves requests.
	StillServing []string
	Traffic      Traffic
	Load         Load
	// Signs show whether uploads, merges and the retention advance. Native processes report that themselves.
	Signs []Sign
	// Index is set if its queries find blocks through an index that another component renews.
	Index *Index

	// Native processes describe themselves, and take part in ringctl's jobs.
	Native bool
	// ServesTraces is true if it has Tempo's API for queries.
	ServesTraces bool
	// DefaultLabel is its gossip label without configuration. NoLabel is true if it cannot have one.
	DefaultLabel string
	NoLabel      bool
	// NoCodecs is true if its memberlist page does not name the codec of a key.
	NoCodecs bool
}

// Everything is the component that stands for all others in [Product].Targets.
const Everything = "*"

// Kind is the use of a ring. Package model explains the values.
type Kind string

// The kinds of rings.
const (
	Quorum      Kind = "quorum"
	AnyReplica  Kind = "reads"
	Sharded     Kind = "sharded"
	BestEffort  Kind = "best-effort"
	AnyInstance Kind = "any-instance"
	Elected     Kind = "elected"
	Stateless   Kind = "stateless"
	Membership  Kind = "membership"
)

// Ring describes an instance ring or a partition ring.
type Ring struct {
	// Name is the short name for the command line.
	Name string
	// Key is its key with the default prefix. Any key that ends in the same Suffix, by default the last part of Key, is
	// taken for this ring, because prefixes can be configured.
	Key, Suffix string
	Kind        Kind
	// Component is the target that registers in it, if that is not Name.
	Component string
	// Config lists where its settings may be in the configuration; the first section that exists counts.
	Config []string
	// Pages are the paths of its ring page.
	Pages []string
	// RegistersHTTPPort is true if the address of an instance has its HTTP port, and not its gRPC port.
	RegistersHTTPPort bool
	// Factor is its default replication factor; zero means 3.
	Factor int
	// Unread are the states, other than JOINING, in which an instance counts as failed for queries.
	Unread []ring.State
	// ReadsWholeRing is true if a query in a ring of the kind AnyReplica needs all instances except half the factor.
	ReadsWholeRing bool
	// IgnoresZones is true if its setting for zone awareness has no effect.
	IgnoresZones bool
	// Timeout is its default heartbeat timeout; zero means one minute. ChartTimeout is a longer one in the Helm chart.
	Timeout, ChartTimeout time.Duration
	// Electors is the number of elected instances in a ring of the kind Elected; zero means one.
	Electors int
	// Background describes the effect of an outage if that fails no request, as in "compaction stops".
	Background string
	// TakesWrites is true if its instances store or consume what distributors receive.
	TakesWrites bool
	// Serves are the requests that pass its instances. For one that takes writes, see [Ring.Requests].
	Serves Requests
	// Unused holds if nothing reads the ring, although instances register in it.
	Unused []Condition
	// ListsOnly holds if requests are not placed by its tokens, so that it has no quorum.
	ListsOnly []Condition
	// Costs are the ways in which requests suffer during a stop that keeps every quorum.
	Costs []Cost

	// Storage is set for a ring whose instances have recent data that is not in the bucket yet.
	Storage *Storage
	// Exit is set for a ring whose instances need more than a signal to leave for good.
	Exit *Exit
	// Ingesters is set for a ring whose instances keep replicas of recent data.
	Ingesters *Ingesters
	// Partitions is set for a partition ring.
	Partitions *Partitions
	// Source cites the files of the product.
	Source string
}

// Index describes the list of a tenant's blocks that query-frontends and queriers poll in place of the bucket.
type Index struct {
	// Age is the gauge with its age in seconds at the last poll, and Poll the time between two polls.
	Age  string
	Poll Wait
	// Stale is the age from which nothing is taken to renew it.
	Stale Wait
	// Fallback is the setting with the age from which a process lists the bucket instead; zero is never.
	Fallback string
	// Builders are the components that renew it. Each has a ring of the same name.
	Builders []string
	// Source cites the files of the product.
	Source string
}

// Storage describes what happens to the recent data of an instance when it stops.
type Storage struct {
	// Folder is the setting with the folder that has the data.
	Folder string
	// Flushes has the conditions of which each makes it upload the data at shutdown. The first is a switch for that.
	Flushes []Condition
	// Hook matches a preStop hook that uploads the data and waits for that; nil if the product has no such request.
	Hook *regexp.Regexp
}

// Exit describes how an instance leaves its ring with all its data uploaded. Each request is a method and a path, or
// "". Before that, one that leaves for good is made read-only if it can be, or its partition is drained.
type Exit struct {
	// Prepare is the request after which it does so at its next shutdown, and Cancel takes that back.
	Prepare, Cancel string
	// Needs is a setting without which Prepare fails, and Instead the request with which a user uploads by hand.
	Needs, Instead string
	// Shutdown is the request that makes it do so at once. Its process keeps running, and serves nothing. The shutdown
	// has ended when the text of /ready has one of Finished.
	Shutdown string
	Finished []string
	// Evidence shows that the upload has succeeded.
	Evidence Evidence
	// Visible is the time after its end in which queries may not find what it had.
	Visible Wait
	// Source cites the files of the product.
	Source string
}

// Ingesters describes how the instances of a ring keep recent data.
type Ingesters struct {
	// Strategies are the quorum rules that writes may use. The first applies if the setting ExtendWrites is true, and
	// [ring.Unextended] if it is false.
	Strategies   []ring.Strategy
	ExtendWrites string
	// OneOfTwo is true if a write with replication factor 2 needs only one replica.
	OneOfTwo bool
	// StallsQueries is true if a query may wait for an instance that hangs, although the others are a quorum: it counts
	// a stream as a response when it has opened it, and an open connection accepts that.
	StallsQueries bool
	// StaysInactive has the conditions of which each keeps a restarting instance LEAVING or JOINING for a while.
	StaysInactive []Condition
	// RecentData is the time in which only ingesters have new data. It is zero if they copy it from each other, so that
	// an instance takes nothing along when it leaves.
	RecentData Wait
	// WrittenTo is a counter of distributors that has a series for each ingester to which they have ever written, with
	// its address in the label "ingester". It is "" if the product has none that shows departures.
	WrittenTo string
	// ReadOnly and Writable are the requests that stop and resume the writes of one instance. Each is a method and
	// a path, or "".
	ReadOnly, Writable string
	// TokenDrain is set for ingesters without such requests, whose writes stop when their entry loses its tokens.
	TokenDrain *TokenDrain
}

// TokenDrain describes an ingester whose heartbeats keep the tokens that its entry has in the ring, and that queries
// call even if it has none.
type TokenDrain struct {
	// Flush is the request that makes it upload all its data, and keeps it running.
	Flush string
	// Attempts are the counters of its successful and its failed uploads, and Queue is the gauge of those that wait.
	Attempts []Series
	Queue    Series
	// Unless has the conditions of which each makes queries choose ingesters by their tokens.
	Unless []Condition
	// Source cites the files of the product.
	Source string
}

// Cost is an effect of a stop that no choice of instances avoids.
type Cost struct {
	// When is the setting that causes it. Without a path, the product always has this cost.
	When Condition
	// Runs limits it to the processes with this component.
	Runs           string
	Effect, Remedy string
	// NeedsDrain is true if even a healthy cluster has this cost, from the stop until the instance returns. Only a drain
	// avoids it for an instance that does not return.
	NeedsDrain bool
}

// Partitions describes a partition ring.
type Partitions struct {
	// Owners is the suffix of the ring whose instances own the partitions.
	Owners string
	// WritePath names the write path on which a majority of the owners must store each write. Without one, writes go to
	// Kafka and need no owner.
	WritePath string
	// ReadsHalf is true if a query needs half of the owners. Otherwise it needs all owners of one zone that the ring
	// shows as healthy.
	ReadsHalf bool
	// Lookback is how long queries need the owners after the last write, and NewBlock how long they may miss a block.
	Lookback, NewBlock Wait
	// SkipsInactive is true if queries skip a partition that has been INACTIVE for longer than Lookback. Otherwise it
	// must be removed before its owners stop.
	SkipsInactive bool
	// BlockBuilders is true if block-builders read the topic, so that their offsets show what is in blocks.
	BlockBuilders bool
	// OwnersAreGroups is true if the owners of each zone commit offsets under a consumer group with their name.
	OwnersAreGroups bool
}

// Traffic names the metrics that show whether requests succeed.
type Traffic struct {
	// Writes are the requests of clients, Calls those to the instances of the ring that takes writes.
	Writes, Calls Counters
	// Queries are the requests of clients to query-frontends.
	Queries Counters
}

// Counters count requests, and those that failed for another reason than a limit or bad input.
type Counters struct {
	All, Failed Series
	// Excused counts those of Failed that a limit or bad input has caused, if Failed cannot tell them apart.
	Excused Series
	// Succeeded is set if Failed also counts requests that were refused before All has counted them, such as requests
	// without a tenant. Only the difference between All and Succeeded has then really failed.
	Succeeded Series
	// Refused counts the requests of which nothing was taken. Faulted counts the requests with a status that a limit or
	// a single bad sample causes too, although the rest of such a request may be stored.
	Refused, Faulted Series
	// Instance is the label with the ID or address of the called instance; "" if there is none.
	Instance string
}

// Series selects the series of a counter, or the counts of a histogram.
type Series struct {
	Metric string
	// Labels are regular expressions that must match the whole value.
	Labels map[string]string
}

// All returns the products.
func All() []*Product { return []*Product{&tempod, &tempo, &mimir, &loki, &pyroscope, &cortex} }

// Recognize returns the name of the first product whose mark a configuration has; "" if there is none.
func Recognize(has func(mark string) bool) string {
	for _, p := range []*Product{&tempod, &pyroscope, &loki, &mimir, &cortex, &tempo} {
		if has(p.Mark) {
			return p.Name
		}
	}
	return ""
}

// Named returns the description of a product. For any other name, such as "", it returns the rules that hold whichever
// product it is.
func Named(name string) *Product {
	for _, p := range All() {
		if p.Name == name {
			return p
		}
	}
	return &unknown
}

// Own returns the description of tempod.
func Own() *Product { return &tempod }

// Runs reports whether a target contains a component.
func (p *Product) Runs(target, component string) bool {
	parts := p.Targets[target]
	return target == component || slices.Contains(parts, component) || slices.Contains(parts, Everything)
}

// ServesDespite reports whether a process serves requests although /ready gives this reason.
func (p *Product) ServesDespite(notReady string) bool {
	return slices.ContainsFunc(p.StillServing, func(text string) bool { return strings.Contains(notReady, text) })
}

// Candidates returns the product with a name, or all products if it is unknown.
func Candidates(name string) []*Product {
	if p := Named(name); p != &unknown {
		return []*Product{p}
	}
	return All()
}

// Collect returns the distinct values that the products have, in their order.
func Collect[T comparable](products []*Product, values func(*Product) []T) (out []T) {
	for _, p := range products {
		for _, v := range values(p) {
			if !slices.Contains(out, v) {
				out = append(out, v)
			}
		}
	}
	return out
}
