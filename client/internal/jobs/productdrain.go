package jobs

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/humanize"
	"github.com/ringctl/ringctl/internal/product"
)

// ingesters returns the description of the product's ingesters.
func (d *InstanceDrain) ingesters() *product.Ingesters {
	return product.Named(d.Product).Ring("ring").Ingesters
}

// Native reports whether the instance takes part in the job itself, so that it needs no request to its process.
func (d *InstanceDrain) Native() bool { return product.Named(d.Product).Native }

// Impossible describes what to do instead of a drain; "" if the ingesters of the product can be drained.
func (d *InstanceDrain) Impossible() string {
	switch title, rules := product.Named(d.Product).Title, d.ingesters(); {
	case d.Native() || rules.ReadOnly != "":
		return ""
	case rules.Shutdown == "":
		return "ringctl knows no read-only mode of " + title + "; check ringctl can-stop, and stop the ingester gracefully"
	default:
		return fmt.Sprintf("%s has no read-only mode for ingesters. Check ringctl can-stop; "+
			"then %s uploads its data and removes it from the ring", title, rules.Shutdown)
	}
}

// pollProduct drains an ingester of another product through its own endpoint.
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
	case i.ReadOnlySince.IsZero():
		s.Next = fmt.Sprintf("%s does not record since when it is read-only: stop it %s after that, when queries read "+
			"its data from blocks", product.Named(d.Product).Title, humanize.Duration(d.window(r)))
	default:
		d.awaitBlocks(s, run, r, i.ReadOnlySince)
	}
	return s, nil
}

// window returns the time in which only the ingester has new data.
func (d *InstanceDrain) window(r *cluster.Views) time.Duration {
	var configs []product.Config
	for _, p := range r.Probes().Processes {
		configs = append(configs, p.Config)
	}
	window, _ := d.ingesters().RecentData.In(configs...)
	return window
}

// awaitBlocks waits until queries read the data of a read-only ingester from blocks.
func (d *InstanceDrain) awaitBlocks(s *Status, run *Run, r *cluster.Views, since time.Time) {
	waiting, end := "", since.Add(d.window(r))
	if left := end.Sub(r.Now); left > 0 {
		waiting, s.pause = "queries read its data only from ingesters until "+model.FormatTime(end), min(left,
			time.Minute)
	}
	s.Done = s.stage(StageQuiet, waiting, "queries read its data from blocks")
	if !s.Done {
		return
	}
	if d.judgeStop(s, run, r); s.CanStop {
		s.Next = d.ingesters().Shutdown + " uploads the rest and removes it from the ring; then " + d.ID + " can stop"
	}
}

func (d *InstanceDrain) callProduct(ctx context.Context, run *Run, r *cluster.Views) error {
	p := r.ProcessOf(run.Key, d.ID)
	if p == nil || p.URL == "" {
		return model.Fail(model.CodeNoView, "drain "+d.ID, "", "its process does not respond")
	}
	request := d.ingesters().ReadOnly
	if d.Undo {
		request = d.ingesters().Writable
	}
	method, path, _ := strings.Cut(request, " ")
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
