package model

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// CopyShare is the share of the keys that have a certain number of healthy copies.
type CopyShare struct {
	Healthy int     `json:"healthyCopies"`
	Percent float64 `json:"keysPercent"`
}

// sharesOf returns the counts as shares of their sum, the most copies first.
func sharesOf(c copyCounts) (out []CopyShare) {
	var total uint64
	for _, keys := range c {
		total += keys
	}
	for healthy, keys := range slices.Backward(c) {
		if keys > 0 {
			out = append(out, CopyShare{healthy, roundedPercent(100 * float64(keys) / float64(total))})
		}
	}
	return out
}

// IsHealthyCopy reports whether an instance serves the keys that the ring places on it. An instance of unknown health
// does not, nor does one that is joining or leaving.
func (r *Ring) IsHealthyCopy(i *Instance) bool {
	if r.Kind == KindReads {
		return i.CountsForRead
	}
	return i.CountsForWrite
}

// replicates reports whether the tokens of the ring place copies of data.
func (r *Ring) replicates() bool { return r.Kind.hasReplicas() && r.Tokens > 0 && !r.Unused }

// copiesOf counts the healthy copies of every key. A copy is one of the instances on which the tokens place the key.
// The stand-in for an instance that is not ACTIVE is no copy, because it lacks the earlier data. placed must not have
// read-only instances.
func (r *Ring) copiesOf(placed *ring.Ring) []CopyShare {
	if !r.replicates() {
		return nil
	}
	failed := set{}.with(r.idsWhere(func(i *Instance) bool { return !r.IsHealthyCopy(i) })...)
	var counts copyCounts
	for keys, owners := range placed.Ranges(ring.Reporting) {
		healthy := len(owners)
		for _, o := range owners {
			if failed[o.ID] {
				healthy--
			}
		}
		counts.Add(healthy, keysIn(keys))
		if len(failed) == 0 { // all keys have equally many owners
			break
		}
	}
	return sharesOf(counts)
}

// FactorText names the replication factor, and says so if the cluster has not confirmed it.
func (r *Ring) FactorText() string {
	text := "Replication factor " + strconv.Itoa(r.ReplicationFactor)
	if r.Assumed {
		text += " (assumed)"
	}
	return text
}

// CopiesText describes shares of keys, as in "67 % of keys have three healthy copies, 33 % have two".
func CopiesText(shares []CopyShare) string {
	words := []string{"none", "one", "two", "three", "four", "five"}
	parts := make([]string, len(shares))
	for n, s := range shares {
		number := strconv.Itoa(s.Healthy)
		if s.Healthy < len(words) {
			number = words[s.Healthy]
		}
		switch share := s.PercentText(); {
		case n > 0:
			parts[n] = share + " have " + number
		case s.Healthy == 0:
			parts[n] = share + " of keys have no healthy copy"
		case s.Healthy == 1:
			parts[n] = share + " of keys have one healthy copy"
		default:
			parts[n] = share + " of keys have " + number + " healthy copies"
		}
	}
	return strings.Join(parts, ", ")
}

// PercentText formats the share in whole percent, unless that would look like no keys or like all keys.
func (s CopyShare) PercentText() string { return humanize.Spaced(humanize.WholePercent(s.Percent)) }

// CopyingFrom returns the running ingesters whose spans a tempod ingester has yet to copy, after the owners of keys
// have changed. It is nil for other products.
func (r *Ring) CopyingFrom(i *Instance) (ids []string) {
	p := i.process
	if p == nil || p.Report == nil || r.spec().Ingesters == nil {
		return nil
	}
	if p.Report.Ingesters == nil || p.Report.Ingesters.Own == nil {
		return nil
	}
	for _, id := range p.Report.Ingesters.Own.Uncopied {
		if from, ok := r.Instance(Printable(id)); ok && from.serves {
			ids = append(ids, from.ID)
		}
	}
	return ids
}
