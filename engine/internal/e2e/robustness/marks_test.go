package robustness

import (
	"time"

	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// administer calls the admin API of a query-frontend, and reports whether that has succeeded.
func (w *world) administer(tenant string, call func(*traceclient.Client) error) bool {
	n := w.users.nextEntrance(w.entrances())
	if n == nil {
		return false
	}
	var err error
	w.callAs(tenant, n, httpPort, func(api *traceclient.Client) { err = call(api) })
	if err != nil {
		w.note("  %s: %v", n.name, err)
	}
	return err == nil
}

func (w *world) deleteTraces(s step) {
	traces := w.model.tracesOf(s[1])
	traces = traces[:min(2, len(traces))]
	req := traceapi.DeleteRequest{Reason: "a user has asked for it"}
	for _, t := range traces {
		t.deleted = true
		req.TraceIDs = append(req.TraceIDs, t.id.String())
	}
	if len(traces) > 0 && w.administer(traces[0].tenant, func(api *traceclient.Client) error {
		_, err := api.Delete(w.ctx, req)
		return err
	}) {
		w.counts["deletions"]++
		w.backups.unsaved = append(w.backups.unsaved, traces...)
		w.hideAfterPoll(traces)
	}
}

// hideAfterPoll forbids deleted traces as soon as every process has been able to read the deletion in the bucket.
func (w *world) hideAfterPoll(traces []*sentTrace) {
	generation := w.stores["traces"]
	w.goroutines.Go(func() {
		w.inTurn(func() {
			for w.ctx.Err() == nil {
				since := request{from: time.Now()}
				hangs := len(w.nodesWhere(func(n *node) bool { return n.condition == hanging })) > 0
				w.sleep(2 * w.model.poll)
				hangs = hangs || len(w.nodesWhere(func(n *node) bool { return n.condition == hanging })) > 0
				if generation != w.stores["traces"] {
					return
				}
				if !hangs && w.promises.holds(queries, since) {
					for _, t := range traces {
						t.hiddenFrom = time.Now()
					}
					return
				}
			}
		})
	})
}

func (w *world) pin(s step)   { w.setPin(s, true) }
func (w *world) unpin(s step) { w.setPin(s, false) }

func (w *world) setPin(s step, pinned bool) {
	traces := w.model.tracesOf(s[1])
	if len(traces) == 0 {
		return
	}
	t := traces[len(traces)-1]
	if !pinned {
		t.pinnedAt = time.Time{}
	}
	changed := w.administer(t.tenant, func(api *traceclient.Client) error {
		_, err := api.SetPin(w.ctx, t.id, pinned, "an incident")
		return err
	})
	if changed && pinned && t.pinnedAt.IsZero() {
		w.counts["pins"]++
		t.pinnedAt = time.Now()
	}
}
