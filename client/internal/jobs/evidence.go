package jobs

import (
	"context"
	"maps"
	"net/http"
	"slices"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// Inspect reads what a running process shows about its upload before its stop is approved, and updates h.Upload. It
// changes nothing in the cluster. waits is the reason why the process must not stop yet; "" if there is none.
func Inspect(ctx context.Context, n *transport.Network, r *cluster.Views, h *model.Handover) (waits string, err error) {
	evidence, upload := &ExitOf(h).Evidence, &h.Upload
	if product.Named(h.Product).Native {
		// Its drain has waited until queries read all its spans from blocks.
		entry, _, _ := r.NewestInstance(h.Ring, h.ID)
		switch {
		case h.BecomesReadOnly() && !entry.Drained():
			return "its entry in the ring does not show it as drained", nil
		case h.BecomesReadOnly(), h.ClosesPartition:
			upload.State = model.UploadConfirmed
		}
		return "", nil
	}
	var needed []product.Series
	switch {
	case upload.Evidence == model.EvidenceDrain && !h.BecomesReadOnly() && !h.ClosesPartition:
		*upload = model.WithoutEvidence("its partition still receives writes, so it is never idle")
		return "", nil
	case upload.Evidence == model.EvidenceDrain:
		needed = evidence.Idle
	case upload.Evidence == model.EvidenceShutdown && len(evidence.Goals) > 0:
		needed = []product.Series{evidence.Shown}
	default:
		return "", nil
	}
	c, err := readCounters(ctx, n, processOf(r, h), h)
	if err != nil {
		return "", err
	}
	for _, s := range needed {
		if len(c.byStore(s)) == 0 {
			*upload = model.WithoutEvidence("it does not export " + s.Metric)
			return "", nil
		}
	}
	*upload = model.Upload{State: model.UploadPending, Evidence: upload.Evidence}
	switch {
	case upload.Evidence == model.EvidenceDrain && c.sum(evidence.Idle...) > 0:
		return "it is drained, but still has data that is not in the bucket; check that the bucket accepts uploads, " +
			"and send it " + evidence.Flush, nil
	case upload.Evidence == model.EvidenceDrain:
		upload.State = model.UploadConfirmed
	case len(evidence.Failures) > 0:
		upload.Failures = c.sum(evidence.Failures...)
		c.beginGoal(upload)
	}
	return "", nil
}

// followUpload compares the counters of a process whose shutdown has finished with the goals of its product, and
// confirms the upload when all are reached. Each goal counts from a reading that was taken after the previous goal was
// reached. A reading that comes late therefore only raises the target, and never confirms too early.
func followUpload(ctx context.Context, n *transport.Network, r *cluster.Views, h *model.Handover) error {
	evidence, upload := &ExitOf(h).Evidence, &h.Upload
	if len(evidence.Goals) == 0 {
		upload.State = model.UploadConfirmed
		return nil
	}
	c, err := readCounters(ctx, n, processOf(r, h), h)
	if err != nil {
		return err
	}
	if len(c.byStore(evidence.Shown)) == 0 {
		*upload = model.WithoutEvidence("it does not export " + evidence.Shown.Metric)
		return nil
	}
	if upload.Goal == 0 && len(evidence.Failures) > 0 {
		// An earlier run has sent the request, and its reading is lost. Counters that count from the start of the process
		// are stricter about failures.
		upload.Goal, upload.Target = 1, 1
	} else if upload.Goal == 0 {
		c.beginGoal(upload)
		h.Until = evidence.UploadEnds(r.Now)
	}
	for upload.Goal <= len(evidence.Goals) {
		goal := evidence.Goals[upload.Goal-1]
		reached := c.least(goal.Counter) >= upload.Target
		switch {
		case len(evidence.Failures) > 0 && (!reached || c.sum(evidence.Failures...) > upload.Failures):
			return model.Fail(model.CodeRefused, "", "", "%s has not uploaded all its data, and does not try again; keep "+
				"its disk, check that the bucket accepts uploads, and restart its process", h.ID)
		case !reached && h.Until.After(r.Now):
			h.Waits = goal.Waits + "; it can stop at about " + model.FormatTime(h.Until)
			return nil
		case !reached:
			h.Waits = goal.Waits + ", but that is overdue; check that the bucket accepts uploads"
			return nil
		case upload.Goal == len(evidence.Goals):
			upload.State = model.UploadConfirmed
			return nil
		}
		c.beginGoal(upload)
	}
	return nil
}

// counters are one reading of the metrics of a process.
type counters struct {
	transport.Metrics
	evidence *product.Evidence
}

// readCounters returns no series for a process that has no page of metrics.
func readCounters(ctx context.Context, n *transport.Network, p *model.Process, h *model.Handover) (counters, error) {
	c := counters{evidence: &ExitOf(h).Evidence}
	if p == nil || p.URL == "" {
		return c, silent(h.ID)
	}
	all, failures := n.Metrics(ctx, []string{p.URL})
	if len(all) > 0 {
		c.Metrics = all[0]
		return c, nil
	}
	if status, _, _ := send(ctx, n, http.MethodGet, p.URL+"/metrics"); status == http.StatusNotFound {
		return c, nil
	}
	return c, model.Fail(model.CodeNoView, "read the metrics of "+h.ID, "", "%w", transport.Printable(failures[p.URL]))
}

// byStore adds up the selected series for each store of the process.
func (c counters) byStore(wanted product.Series) map[string]float64 {
	sums := map[string]float64{}
	for _, s := range c.Series(wanted.Metric) {
		if wanted.Selects(s.Labels) {
			sums[s.Labels[c.evidence.Per]] += s.Value
		}
	}
	return sums
}

func (c counters) sum(all ...product.Series) (total float64) {
	for _, wanted := range all {
		for _, value := range c.byStore(wanted) {
			total += value
		}
	}
	return total
}

// least returns the value of the store that is furthest behind. A counter without a series has not counted yet.
func (c counters) least(wanted product.Series) float64 {
	sums := c.byStore(wanted)
	var values []float64
	for store := range c.byStore(c.evidence.Shown) {
		values = append(values, sums[store])
	}
	if len(values) == 0 {
		return 0
	}
	return slices.Min(values)
}

// beginGoal sets the target of the next goal, from the store that is furthest ahead.
func (c counters) beginGoal(upload *model.Upload) {
	goal := c.evidence.Goals[upload.Goal]
	from := slices.AppendSeq([]float64{0}, maps.Values(c.byStore(goal.From)))
	upload.Goal++
	upload.Target = slices.Max(from) + goal.More + c.sum(goal.MoreOf)
}
