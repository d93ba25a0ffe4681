package probe

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// A tombstone lasts five minutes, but the copies of a departed ingester are missed for much longer. Tempo's
// distributors keep a counter for each address to which they have written, so an address that the ring lacks is the
// evidence of a departure, for every machine that asks. That evidence has two flaws.
//
// It has no time. The departure is therefore dated with the first round that has missed the address, unless an earlier
// round has seen the entry or its tombstone.
//
// And a pod that restarts also leaves an address behind. Its new address then has a counter that is younger than the
// old one, so each such successor excuses one address. Otherwise every deploy would look like a scale-down.

const (
	addressLabel = "ingester"
	// successorAfter tells a successor from an ingester that got its first write at about the same time.
	successorAfter = 10 * time.Second
)

// addressBook has the last that is known about each address of a ring's ingesters. The entry of an address that a
// successor excuses has no time.
type addressBook map[string]model.Tombstone

// writtenTo returns the addresses of the ingesters to which a process has written, by the name of their ring.
func writtenTo(m transport.Metrics, p *model.Process) map[string][]string {
	out := map[string][]string{}
	for _, spec := range product.Named(p.Product).Rings {
		if spec.Ingesters == nil {
			continue
		}
		for _, s := range m.Series(spec.Ingesters.WrittenTo) {
			out[spec.Name] = append(out[spec.Name], model.Printable(s.Labels[addressLabel]))
		}
	}
	return out
}

// findVanished lists the ingesters to which distributors have written, and which their ring no longer has.
func (r *round) findVanished(ctx context.Context) {
	hasWritten := func(p *model.Process) bool { return len(r.samples[p.URL].writtenTo) > 0 }
	if !slices.ContainsFunc(r.Processes, hasWritten) || r.Guard != nil { // a guard keeps its own records
		return
	}
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	s := r.Apply(nil, r.views[0])[0]
	vanished := map[string][]model.Tombstone{}
	r.addresses = map[string]addressBook{}
	for i := range s.Rings {
		of := &s.Rings[i]
		book := r.updatedBook(ctx, of)
		r.addresses[of.Key] = book
		for _, addr := range slices.Sorted(maps.Keys(book)) {
			_, isInRing := of.Instance(book[addr].ID)
			if !isInRing && !book[addr].At.IsZero() && !slices.Contains(r.prober.Flushed, addr) {
				vanished[of.Key] = append(vanished[of.Key], book[addr])
			}
		}
	}
	r.Vanished = vanished
}

// updatedBook returns what this round and the earlier ones know about the addresses to which distributors have written.
func (r *round) updatedBook(ctx context.Context, of *model.Ring) addressBook {
	known := addressBook{}
	maps.Copy(known, r.prober.Last().addresses[of.Key])
	for _, t := range slices.Concat(r.Departures[of.Key].Left, of.Tombstones) {
		known[t.Addr] = t
	}
	for _, i := range of.Instances {
		known[i.Addr] = model.Tombstone{ID: i.ID, At: i.Heartbeat, Addr: i.Addr, Zone: i.Zone}
	}
	book := addressBook{}
	for _, p := range r.Processes {
		spec := product.Named(p.Product).Ring(of.Key)
		addrs := r.samples[p.URL].writtenTo[spec.Name]
		isNew := func(addr string) bool { return known[addr].ID == "" }
		var excused []string
		if slices.ContainsFunc(addrs, isNew) {
			starts := r.prober.Net.CounterStarts(ctx, p.URL, spec.Ingesters.WrittenTo, addressLabel)
			excused = withSuccessor(starts, r.mayHaveRestarted(of, addrs, known))
		}
		for _, addr := range addrs {
			switch {
			case !isNew(addr):
				book[addr] = known[addr]
			case !slices.Contains(excused, addr):
				book[addr] = model.Tombstone{ID: addr, Addr: addr, At: r.prober.Net.Now()}
			case book[addr].ID == "": // unless another distributor has seen no successor
				book[addr] = model.Tombstone{ID: addr, Addr: addr}
			}
		}
	}
	return book
}

// mayHaveRestarted returns those addresses outside of the ring whose ingester is not known to have left for good.
func (r *round) mayHaveRestarted(of *model.Ring, addrs []string, known addressBook) []string {
	return slices.DeleteFunc(slices.Clone(addrs), func(addr string) bool {
		now, isBack := of.Instance(known[addr].ID)
		if isBack {
			return now.Addr == addr
		}
		return !known[addr].At.IsZero() || slices.Contains(r.prober.Flushed, addr)
	})
}

// withSuccessor returns the former addresses that can each be paired with another address whose counter is younger.
// starts has the times at which the counters of all addresses were created.
func withSuccessor(starts map[string]time.Time, former []string) (paired []string) {
	byStart := slices.Sorted(maps.Keys(starts))
	slices.SortStableFunc(byStart, func(a, b string) int { return starts[a].Compare(starts[b]) })
	next := 0 // the addresses before it are taken, or too old for all that follow
	for _, addr := range byStart {
		if !slices.Contains(former, addr) {
			continue
		}
		for next < len(byStart) && starts[byStart[next]].Sub(starts[addr]) <= successorAfter {
			next++
		}
		if next < len(byStart) {
			paired = append(paired, addr)
			next++
		}
	}
	return paired
}
