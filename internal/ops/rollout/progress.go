package rollout

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

// progress is the stored state; docs/formats/other-files.md describes it.
type progress struct {
	Key string `json:"key"`
	// Runner is the claim of the run that was alive at At. Only one run may stop a batch under its lease: the command of
	// a second one would stop the successors, whose upload is not prepared.
	Runner string    `json:"runner,omitempty"`
	At     time.Time `json:"at"`
	Done   []string  `json:"done,omitempty"`
	current
}

// current describes the batch in progress.
type current struct {
	Batch Batch `json:"batch,omitzero"`
	// Stopped is true once its command has succeeded. Gap is the longest of its handovers.
	Stopped   bool             `json:"stopped,omitempty"`
	Gap       model.Duration   `json:"gapSeconds,omitempty"`
	Handovers []model.Handover `json:"handovers,omitempty"`
	Lease     model.Lease      `json:"lease,omitzero"`
	// Lives are its processes from before the command, by instance.
	Lives map[string]life `json:"lives,omitempty"`
}

// parseProgress drops a damaged or old value. That only repeats restarts, and a lease that remains is waited for.
func parseProgress(value []byte) (p progress) {
	if json.Unmarshal(value, &p) != nil || time.Now().After(p.expiry()) {
		return progress{}
	}
	return p
}

func (p *progress) expiry() time.Time { return p.At.Add(progressLife + time.Duration(p.Gap)) }

func (p *progress) isClaimed() bool { return p.Runner != "" && time.Since(p.At) < claimLife }

// startOver forgets what was restarted. A batch with a gap or a pending upload stays first, because no other may stop
// before that is over.
func (p *progress) startOver() {
	p.Done, p.Stopped = nil, false
	if p.Gap == 0 && p.Lease.ID == "" && !slices.ContainsFunc(p.Handovers, isPending) {
		p.current = current{}
	}
}

// Describe marks the batches that are done according to the value of a [Store], and returns the state of that
// rollout; "" if none is unfinished.
func Describe(value []byte, batches []Batch) string {
	p := parseProgress(value)
	for i := range batches {
		batches[i].Done = slices.Contains(p.Done, batches[i].Name)
	}
	switch {
	case p.isClaimed():
		return "a rollout is running, or was killed less than a minute ago"
	case len(p.Done) > 0 || p.Stopped:
		return "a rollout is paused; to continue, repeat its command before " + model.FormatTime(p.expiry())
	}
	return ""
}
