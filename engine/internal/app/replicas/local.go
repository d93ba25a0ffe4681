// Package replicas treats the ingester and the live-store of one process as a set.
package replicas

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/replication/replica"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Local has the replicas of this process, by role. A process has none, one or both. Add them before the process runs.
type Local map[peer.Role]*replica.Replica

// ringOf names the ring of each role. The targets have the same names.
var ringOf = map[peer.Role]string{
	peer.RoleIngester: ringapi.HeldByIngesters, peer.RoleLiveStore: ringapi.HeldByLiveStores,
}

// OwnBlock returns a block that a replica still has on its disk, or nil.
func (l Local) OwnBlock(tenantID, id string) columnar.Source {
	for _, r := range l {
		if own := r.OwnBlock(tenantID, id); own != nil {
			return own
		}
	}
	return nil
}

// OwnDirs returns the folders in which the replicas of this process would have a block.
func (l Local) OwnDirs(tenantID, id string) (dirs []string) {
	for _, r := range l {
		dirs = append(dirs, r.Store().BlockDir(tenantID, id))
	}
	return dirs
}

// RecentSpans counts the spans of a trace in each replica of this process.
func (l Local) RecentSpans(ctx context.Context, tenantID string, id trace.ID) (map[string]int, error) {
	out := map[string]int{}
	for role, r := range l {
		response, err := r.Query(ctx, &query.Request{Tenant: tenantID, TraceID: &id})
		if err != nil {
			return nil, err
		}
		var spans trace.Batch
		if err := spans.Reset(response.Trace); err != nil {
			return nil, err
		}
		out[ringOf[role]] = spans.Spans()
	}
	return out, nil
}

// Flush uploads the spans of all replicas.
func (l Local) Flush(ctx context.Context) (err error) {
	for _, r := range l {
		err = errors.Join(err, r.Store().Flush(ctx))
	}
	return err
}

// AreNew reports whether there are replicas, and all of them have started on an empty disk at about this time.
func (l Local) AreNew(started time.Time) bool {
	areNew := len(l) > 0
	for _, r := range l {
		areNew = areNew && started.Sub(r.Store().CompleteSince()).Abs() < time.Minute && len(r.Store().Tenants()) == 0
	}
	return areNew
}

// LostSpans describes what the replicas of this process have lost for good; "" for nothing.
func (l Local) LostSpans() string {
	var losses []string
	for _, r := range l {
		if loss := r.Store().Loss(); loss != nil {
			losses = append(losses, loss.String())
		}
	}
	return strings.Join(losses, "; ")
}

// AcceptLoss ends the marking of results that may lack the spans of [Local.LostSpans].
func (l Local) AcceptLoss() error {
	for _, r := range l {
		if err := r.Store().AcceptLoss(); err != nil {
			return err
		}
	}
	return nil
}

// CannotStore returns why replicas cannot store spans, by the name of their ring.
func (l Local) CannotStore() map[string]string {
	reasons := map[string]string{}
	for role, r := range l {
		if err := r.Store().WriteError(); err != nil {
			reasons[ringOf[role]] = err.Error()
		}
	}
	return reasons
}

// WriteStatus lists the replicas that hold the same recent spans as those of this process. Its notes are
// only about the tenants that shows accepts.
func (l Local) WriteStatus(w io.Writer, shows func(tenantID string) bool) {
	if len(l) == 0 {
		fmt.Fprintln(w, "This process runs no ingester and no live-store. For all replicas, run: ringctl replicas")
	}
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for role, r := range l {
		name := strings.ToLower(strings.TrimPrefix(role.String(), "ROLE_"))
		others := r.Status()
		if len(others) == 0 {
			fmt.Fprintf(t, "%s\tshares its spans with no other replica\n", name)
		}
		for _, p := range others {
			fmt.Fprintf(t, "%s\t%s\t%s\tlast equal %s ago\n", name, p.ID, p.State, p.Synced.Round(100*time.Millisecond))
		}
	}
	t.Flush() //nolint:errcheck // the client is gone
	over := map[string]bool{}
	for _, r := range l {
		for _, id := range r.Store().OverColumnLimit() {
			if shows(id) {
				over[id] = true
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(over)) {
		fmt.Fprintf(w, "tenant %s has more attribute keys than columns: searching for rare attributes takes longer\n", id)
	}
}
