package model

import (
	"slices"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// HandoverStage is the progress of a [Handover].
type HandoverStage string

// The stages of a handover, in their order. Only one for good starts with the first two.
const (
	// HandoverDraining waits until no request needs the instance.
	HandoverDraining HandoverStage = "draining"
	// HandoverDrained waits until its process can stop.
	HandoverDrained HandoverStage = "drained"
	// HandoverPrepared may stop, and uploads its data then.
	HandoverPrepared HandoverStage = "prepared"
	// HandoverExiting has been told to upload its data and to leave. It serves again only after a restart.
	HandoverExiting HandoverStage = "exiting"
	// HandoverGone has ended. Queries may not find its data yet, and the rings may still have its entries.
	HandoverGone HandoverStage = "gone"
	// HandoverUndoing gives its work back to an instance that stays after all. It may follow the first three stages.
	HandoverUndoing HandoverStage = "undoing"
)

// ShutdownRetry is the time after which a request for a shutdown is repeated if it has had no effect. Two requests must
// not overlap: on Tempo 2, the one that finds nothing left to upload cancels the upload of the other.
const ShutdownRetry = time.Minute

// Handover moves the data and the work of an instance elsewhere, because it leaves its ring for good or returns without
// its disk. It holds all progress that the rings do not show, so a caller that stores it can resume at any time.
type Handover struct {
	// Ring is the key of the ring, and ID and Addr are those of the instance. Pod and UID are set by the guard.
	Ring    string `json:"ring"`
	ID      string `json:"id"`
	Addr    string `json:"addr"`
	Product string `json:"product"`
	Pod     string `json:"pod,omitempty"`
	UID     string `json:"uid,omitempty"`
	// Final is true if the instance does not return.
	Final bool `json:"final,omitempty"`
	// Flush is true if it would not upload its data by itself.
	Flush bool `json:"flush,omitempty"`
	// Partitions is the key of the ring in which it owns Partition, or "". ClosesPartition is true while that partition
	// is drained, because all its owners leave.
	Partitions      string `json:"partitions,omitempty"`
	Partition       int32  `json:"partition,omitempty"`
	ClosesPartition bool   `json:"closesPartition,omitempty"`
	// GivesUpTokens is true if it has no read-only mode, and is drained by removing its tokens.
	GivesUpTokens bool `json:"givesUpTokens,omitempty"`
	// Gap is the time after its end in which queries may not find its data. They may miss it from the start of its
	// shutdown, because it leaves the ring or stops answering before its upload is complete.
	Gap Duration `json:"gapSeconds,omitempty"`
	// Upload is set if its stop destroys a copy of recent data.
	Upload Upload `json:"upload,omitzero"`

	Stage HandoverStage `json:"stage"`
	// Since is the start of a wait that the cluster does not record.
	Since time.Time `json:"since,omitzero"`
	// UploadAttempts counts the uploads that an instance without tokens had attempted at Since.
	UploadAttempts float64 `json:"uploadAttempts,omitempty"`
	// Asked is the time at which its stage was last claimed: the approval of a stop, the request for a shutdown or an
	// undo, or the failure of a shutdown. No conflicting request follows within [ShutdownRetry].
	Asked time.Time `json:"asked,omitzero"`
	// Waits describes what it waits for, and Until is the end of that wait if it is known.
	Waits string    `json:"waits,omitempty"`
	Until time.Time `json:"until,omitzero"`
	// At is the time of the guard's last update.
	At time.Time `json:"at,omitzero"`
}

// PlanHandovers returns what the stop of an instance needs beyond a yes, at most one handover for each of its rings.
// final is true if it does not return.
func (s *Snapshot) PlanHandovers(id string, final bool) (out []Handover) {
	for n := range s.Rings {
		r := &s.Rings[n]
		own := r.known().OwnRing(r.Key)
		i, found := r.Instance(id)
		hasExit := own != nil && own.Exit != nil
		if !found || !hasExit || r.Unused {
			continue
		}
		_, losing := s.returningEmpty(r, []string{id}, false)
		_, uploading := s.returningEmpty(r, []string{id}, true)
		gap, _ := own.Exit.Visible.In(s.Probes().configs()...)
		h := Handover{Ring: r.Key, ID: id, Addr: i.Addr, Product: r.known().Name, Final: final,
			Flush: final || len(losing) > 0, Gap: Duration(gap), Stage: HandoverDrained}
		if final {
			s.planDrain(&h, r)
		}
		if lacksSetting(own.Exit, i) && flushesItself(own.Storage, i.process.Config, i.Pod) {
			h.Flush = false // its entry is removed afterwards
		}
		losesDisk := len(losing)+len(uploading) > 0
		leavesUndrained := final && s.storageOf(r) != nil && !i.Drained()
		if losesDisk || leavesUndrained {
			h.Upload = planUpload(&h, own.Exit, i.Pod)
		}
		if final || h.Flush || len(uploading) > 0 {
			out = append(out, h)
		}
	}
	return out
}

// planDrain completes the handover of an instance that does not return.
func (s *Snapshot) planDrain(h *Handover, r *Ring) {
	h.Stage = HandoverDraining
	s.findPartition(h)
	h.GivesUpTokens = h.Partitions == "" && r.ingesters().TokenDrain != nil && s.TokenDrainObstacle(r) == ""
	if h.Partitions != "" || h.BecomesReadOnly() { // the drain outlasts the gap
		h.Gap = 0
	}
}

// TokenDrainObstacle returns the reason why the ingesters of a ring cannot be drained by removing their tokens,
// although their product allows that; "" if there is none.
func (s *Snapshot) TokenDrainObstacle(r *Ring) string {
	rules := r.ingesters().TokenDrain
	switch {
	case rules == nil:
		return ""
	case r.Store != "" && s.Mode != Store:
		return "its entry cannot be changed without --" + r.Store
	case s.Mode == HTTP:
		return "its entry cannot be changed with --http"
	}
	for _, condition := range rules.Unless {
		if slices.ContainsFunc(s.Probes().running("querier"), func(p *Process) bool { return condition.Shown(p.Config) }) {
			return "with " + condition.Path + ", queries skip an ingester that receives no writes"
		}
	}
	return ""
}

// lacksSetting reports whether the configuration of an instance shows that its exit cannot be prepared.
func lacksSetting(exit *product.Exit, i *Instance) bool {
	return exit.Needs != "" && i.process != nil && i.process.Config.Value(exit.Needs) == ""
}

// Obstacle returns the reason why a handover cannot work, with its remedy; "" if none is known.
func (s *Snapshot) Obstacle(h *Handover) string {
	exit := product.Named(h.Product).Ring(h.Ring).Exit
	if r, ok := s.Ring(h.Ring); ok && exit != nil && h.Flush {
		if i, ok := r.Instance(h.ID); ok && lacksSetting(exit, i) {
			return h.ID + " cannot be told to upload its data, because " + exit.Needs + " is not set; set it, " +
				"or upload the data by hand with " + exit.Instead
		}
	}
	return ""
}

// DrainTime estimates how long the drain of a handover takes from its start.
func (s *Snapshot) DrainTime(h *Handover) time.Duration {
	lookback, newBlock := s.Probes().QueryDelays()
	if h.Partitions != "" {
		return max(lookback, newBlock)
	}
	if h.GivesUpTokens {
		visible, _ := product.Named(h.Product).Ring(h.Ring).Exit.Visible.In(s.Probes().configs()...)
		return visible
	}
	if r, ok := s.Ring(h.Ring); ok && h.BecomesReadOnly() {
		return s.RecentData(r)
	}
	return 0
}

// findPartition sets the partition whose data the instance of a handover has, if there is one.
func (s *Snapshot) findPartition(h *Handover) {
	for n := range s.PartitionRings {
		r := &s.PartitionRings[n]
		for _, o := range r.AllOwners() {
			isOwner := o.Instance == h.ID && r.InstanceRing == h.Ring
			if isOwner && !r.Unused && !r.sharded {
				h.Partitions = r.Key
				h.Partition = o.Partition
			}
		}
	}
}

// BecomesReadOnly reports whether the instance is drained by taking its writes away.
func (h *Handover) BecomesReadOnly() bool {
	if h.GivesUpTokens {
		return true
	}
	described := product.Named(h.Product)
	rules := described.Ring(h.Ring).Ingesters
	canBeReadOnly := rules != nil && (described.Native || rules.ReadOnly != "")
	return h.Final && h.Partitions == "" && canBeReadOnly
}

// GapText announces the gap; "" if there is none.
func (h *Handover) GapText() string {
	if h.Gap == 0 {
		return ""
	}
	return "queries may miss data of " + h.ID + " during its shutdown and for " +
		humanize.Duration(time.Duration(h.Gap)) + " after its stop"
}

// Text describes the progress in one line.
func (h *Handover) Text() string {
	subject := h.ID + " is stopping"
	switch {
	case h.Stage == HandoverGone:
		subject = h.ID + " has stopped"
	case h.Stage == HandoverUndoing:
		subject = h.ID + " stays"
	case h.Final:
		subject = h.ID + " is scaled down"
	}
	if h.Gap > 0 && (h.Stage == HandoverPrepared || h.Stage == HandoverExiting) {
		subject += ", and queries may miss some of its data"
	}
	if h.Waits == "" {
		return subject
	}
	return subject + ": " + h.Waits
}

// Handovers returns those that the guard carries out: none if it is off or gone. A guard can begin a handover before
// it has stored its first heartbeat, so without a heartbeat, only a handover that is an hour old is left out.
func (s *Snapshot) Handovers() []Handover {
	abandoned := func(h Handover) bool {
		return s.Guard().inactive() || (s.Guard() == nil && s.At.Sub(h.At) > refusalLife)
	}
	return slices.DeleteFunc(slices.Clone(s.Probes().Handovers), abandoned)
}
