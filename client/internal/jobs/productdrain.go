package jobs

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
)

// readOnlyEndpoints return the request that makes an ingester of another product read-only, or writable.
var readOnlyEndpoints = map[string]func(on bool) (method, path string){
	"mimir": func(on bool) (string, string) {
		return map[bool]string{true: http.MethodPost, false: http.MethodDelete}[on],
			"/ingester/prepare-instance-ring-downscale"
	},
	"cortex": func(on bool) (string, string) {
		return http.MethodPost, "/ingester/mode?mode=" + map[bool]string{true: "READONLY", false: "ACTIVE"}[on]
	},
}

// mimirStoreAfter is Mimir's default of querier.query_store_after.
const mimirStoreAfter = 12 * time.Hour

// NoReadOnlyMode describes what to do instead of a drain; "" if the ingesters of the product can be drained.
func NoReadOnlyMode(product string) string {
	if product == "tempod" || readOnlyEndpoints[product] != nil {
		return ""
	}
	instead := map[string]string{"tempo": "/shutdown", "loki": "/ingester/shutdown"}[product]
	if instead == "" {
		return "ringctl knows no read-only mode of " + cmp.Or(product, "this product") +
			"; check ringctl can-stop, and stop the ingester gracefully"
	}
	return fmt.Sprintf("%s has no read-only mode for ingesters. Check ringctl can-stop; "+
		"then POST %s uploads its data and removes it from the ring", product, instead)
}

// pollProduct drains an ingester of Mimir or Cortex through its own endpoint.
func (d *InstanceDrain) pollProduct(ctx context.Context, run *Run, r *cluster.Views) (*Status, error) {
	_, i, err := r.Ingester(d.ID)
	if err != nil {
		return nil, err
	}
	s := &Status{ID: d.ID}
	if i.ReadOnly == d.Undo {
		if run.changes == 0 {
			if err := d.callProduct(ctx, run, r); err != nil {
				return nil, err
			}
			after := "read-only"
			if d.Undo {
				after = "writable"
			}
			run.made(Change{ID: d.ID, Before: DescribeDrain(i), After: after, Written: r.Now, Sent: []string{d.ID},
				Total: 1})
		}
		s.stage(StageReadOnly, "the change is spreading", "")
		return s, nil
	}
	s.Done = s.stage(StageReadOnly, "", "it is "+DescribeDrain(i))
	switch {
	case d.Undo:
		s.Next = d.ID + " receives writes"
	case d.Product == "cortex":
		s.Next = "Cortex does not record since when it is read-only: stop it after query_store_after, " +
			"when queries read its data from blocks"
	default:
		d.awaitMimir(s, run, r, i.ReadOnlySince)
	}
	return s, nil
}

// awaitMimir waits until queries read the data of a read-only ingester from blocks.
func (d *InstanceDrain) awaitMimir(s *Status, run *Run, r *cluster.Views, since time.Time) {
	window := time.Duration(0)
	for _, p := range r.Probes().Processes {
		window = max(window, cmp.Or(p.Config.Duration("querier.query_store_after"), mimirStoreAfter))
	}
	waiting, end := "", since.Add(cmp.Or(window, mimirStoreAfter))
	if left := end.Sub(r.Now); left > 0 {
		waiting, s.pause = "queries read its data only from ingesters until "+model.FormatTime(end), min(left,
			time.Minute)
	}
	if s.Done = s.stage(StageQuiet, waiting, "queries read its data from blocks"); !s.Done {
		return
	}
	if d.judgeStop(s, run, r); s.CanStop {
		s.Next = "POST /ingester/shutdown uploads the rest and removes it from the ring; then " + d.ID + " can stop"
	}
}

func (d *InstanceDrain) callProduct(ctx context.Context, run *Run, r *cluster.Views) error {
	p := r.ProcessOf(run.Key, d.ID)
	if p == nil || p.URL == "" {
		return model.Fail(model.CodeNoView, "drain "+d.ID, "", "its process does not respond")
	}
	method, path := readOnlyEndpoints[d.Product](!d.Undo)
	resp, err := run.Cluster.Net.Do(ctx, method, p.URL+path, nil)
	if err != nil {
		return model.Fail(model.CodeNoView, "drain "+d.ID, "", "%w", transport.Printable(err))
	}
	defer resp.Body.Close()
	if resp.StatusCode/100 == 2 {
		return nil
	}
	body, _ := io.ReadAll(io.LimitReader(resp.Body, transport.MaxReason)) // the status decides
	return model.Fail(model.CodeRefused, "drain "+d.ID,
		"older versions lack this endpoint; with ingest storage, use ringctl partition drain",
		"%s %s: status %d: %s", method, path, resp.StatusCode, transport.OneLine(string(body)))
}
