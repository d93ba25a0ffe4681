package model

import (
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// A cluster is measured at its two ends: whether the writes that arrive are let in, and whether the acknowledged data
// reaches the bucket. A new kind of fault shows at one of these ends without a rule of its own.
//
// Neither end is a problem of a ring. The cure is usually a new setting or new credentials, and so a restart, which a
// problem of a ring would block.

// RefusedWrites describes the writes that distributors refuse for another reason than a tenant limit or a failed
// replica. It is a WARNING from a tenth of all writes, and CRITICAL from nine tenths. Below that, ok is false.
func (p *Probes) RefusedWrites() (reason Reason, ok bool) {
	var sum, worst ringapi.Arrivals
	for _, process := range p.Processes {
		a := process.Arrivals
		if a == nil {
			continue
		}
		sum.Total = sum.Total + a.Total
		sum.Refused = sum.Refused + a.Refused
		if a.Refused > 0 {
			reason.Instances = append(reason.Instances, process.DisplayName())
		}
		if a.Refused > worst.Refused {
			worst = *a
		}
	}
	if sum.Refused <= 0 || sum.Refused*10 < sum.Total {
		return Reason{}, false
	}
	reason.Code = ReasonWritesRefused
	reason.Verdict = Warning
	if sum.Refused*10 >= sum.Total*9 {
		reason.Verdict = Critical
	}
	reason.Text = fmt.Sprintf("%d%% of the latest writes were refused: %s",
		100*sum.Refused/max(sum.Total, sum.Refused), Printable(worst.Reason))
	return reason, true
}

// Stall is background work that does not advance.
type Stall struct {
	Work ringapi.Work `json:"work"`
	// Verdict is CRITICAL for uploads, because their data exists only on the disks of the processes.
	Verdict Verdict `json:"verdict"`
	// Evidence has a line for each process in which the work has stalled.
	Evidence []string `json:"evidence"`
}

// String describes the effect of the stall.
func (s Stall) String() string {
	return map[ringapi.Work]string{
		ringapi.WorkUploads:   "new data does not reach the bucket",
		ringapi.WorkListing:   "the block list cannot be read from the bucket",
		ringapi.WorkMerges:    "blocks are not merged",
		ringapi.WorkRetention: "expired blocks are not deleted",
	}[s.Work]
}

// progressOf returns the evidence that some work of a process has stalled; "" if there is none. p may be nil.
func (p *Process) progressOf(work ringapi.Work) (stalled string, known bool) {
	for i := 0; p != nil && i < len(p.Progress) && stalled == ""; i++ {
		if p.Progress[i].Work == work {
			stalled = Printable(p.Progress[i].Stalled)
			known = true
		}
	}
	return stalled, known
}

// Stalls returns the background work that does not advance, the most urgent first. unknown is the work about which no
// process tells enough. The listing is never among it, because its failure shows in queries.
func (p *Probes) Stalls() (stalls []Stall, unknown []ringapi.Work) {
	for _, work := range ringapi.AllWork() {
		stall := Stall{Work: work, Verdict: Warning}
		anyKnown := false
		if work == ringapi.WorkUploads {
			stall.Verdict = Critical
		}
		for _, process := range p.Processes {
			evidence, known := process.progressOf(work)
			anyKnown = anyKnown || known
			if evidence != "" {
				stall.Evidence = append(stall.Evidence, process.DisplayName()+": "+evidence)
			}
		}
		if len(stall.Evidence) > 0 {
			stalls = append(stalls, stall)
		}
		if !anyKnown && work != ringapi.WorkListing && len(p.Processes) > 0 {
			unknown = append(unknown, work)
		}
	}
	return stalls, unknown
}

// addEnds adds the refusals at the entrance and the stalls at the exit.
func (h *Headline) addEnds(s *Snapshot) {
	if reason, ok := s.Probes().RefusedWrites(); ok {
		h.Refused = reason.Verdict
		h.Verdict = h.Verdict.Worse(reason.Verdict)
		h.affect(product.Writes, reason.Verdict)
	}
	h.Stalls, h.UnknownWork = s.Probes().Stalls()
	for _, stall := range h.Stalls {
		h.Verdict = h.Verdict.Worse(stall.Verdict)
	}
}

// Caveats returns sentences about what the headline does not cover when it says that writes work, or should work.
func (h Headline) Caveats() []string {
	if len(h.UnknownWork) == 0 || (h.Writes != Working && h.sound&product.Writes == 0) {
		return nil
	}
	var names []string
	for _, work := range h.UnknownWork {
		names = append(names, string(work))
	}
	return []string{"the progress of " + enumerate(names, "and") + " is unknown, because no process shows it"}
}

// StalledUploads describes how the uploads of a process have stalled; "" if nothing shows that.
func (p *Process) StalledUploads() string {
	evidence, _ := p.progressOf(ringapi.WorkUploads)
	return evidence
}

// stalledUploads returns what speaks against stopping instances whose uploads have stalled. If the disk of such an
// instance ends with its pod, the stop is refused, because the upload at shutdown would fail too. Otherwise the stall
// is only a limit: the data stays on the disk, and a restart with new credentials may be the cure.
func (s *Snapshot) stalledUploads(r *Ring, ids []string) (reasons, limits []Reason) {
	hasStalled := func(i Instance) bool { return i.process.StalledUploads() != "" }
	if !r.spec().TakesWrites || !slices.ContainsFunc(r.Instances, hasStalled) {
		return nil, nil
	}
	storage := s.storageOf(r)
	losing := false
	// An instance that was not read shares the bucket with an instance that has stalled.
	stalled := r.idsWhere(func(i *Instance) bool {
		evidence, known := i.process.progressOf(ringapi.WorkUploads)
		if storage == nil || i.process == nil {
			return false
		}
		isUploading := known && evidence == ""
		if isUploading || !slices.Contains(ids, i.ID) {
			return false
		}
		if i.Pod != nil && i.Pod.Mounts != nil && !i.Pod.Mounts.keeps(i.process.Config.Text(storage.Folder)) {
			losing = true
		}
		return true
	})
	if len(stalled) == 0 {
		return nil, nil
	}
	reason := Reason{Code: ReasonUploadsStalled, Ring: r.Name, Instances: stalled,
		Text:   "the recent data of " + JoinSome(stalled) + " does not reach the bucket",
		Remedy: "keep the disks until uploads succeed again"}
	if !losing {
		return nil, []Reason{reason}
	}
	reason.Text += ", and would be lost with the pod"
	reason.Remedy = "repair the access to the bucket first"
	return []Reason{reason}, nil
}
