package client

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// drainID identifies one deactivation of a partition.
type drainID struct {
	ring      string
	partition int32
	since     int64
}

// judgeBlocks checks that blocks contain the data of the owners and that in Kafka, and that queries see these blocks.
func (j *drainJudge) judgeBlocks(ctx context.Context, req DrainRequest, s *DrainStatus, v *model.Snapshot) {
	proofs, waiting := j.checkOwners(ctx, req, s, v)
	for _, a := range v.Probes().AwayDisks() {
		if a.Ring == ringapi.HeldByLiveStores && a.Partition == s.Partition && a.Needed && !a.InKafka && s.builders &&
			!req.Force {
			waiting = append(waiting, fmt.Sprintf("%s is down with spans that queries find in no block", a.Name))
		}
	}
	if len(proofs) == 0 && s.builders && slices.ContainsFunc(v.Probes().Processes, (*model.Process).KeepsRecords) {
		proofs = append(proofs, "no absent disk has any")
	} else if len(proofs) == 0 && !s.hasRunningOwners() && req.BuiltAt.After(s.Since) {
		proofs = append(proofs, "that was confirmed at "+model.FormatTime(req.BuiltAt))
	}
	if text, built := j.topic.Built(ctx, v, s.Ring, s.Partition, req.Force); !built {
		waiting = append(waiting, text)
	} else if text != "" {
		proofs = append(proofs, text)
	}
	id := drainID{s.Ring, s.Partition, s.Since.Unix()}
	if len(waiting) > 0 {
		j.builtAt.Store(id, time.Time{})
		s.unbuilt = waiting
		s.block(DrainBlocks, strings.Join(waiting, "; "), "wait until blocks contain its data: "+waiting[0])
		return
	}
	if len(proofs) == 0 {
		return
	}
	earlier, _ := j.builtAt.LoadOrStore(id, req.BuiltAt)
	if s.BuiltAt, _ = earlier.(time.Time); s.BuiltAt.Before(s.Since) {
		s.BuiltAt = j.net.Now().UTC()
		j.builtAt.Store(id, s.BuiltAt)
	}
	if stale, isStale := v.Probes().StaleIndex(); isStale && !req.Force {
		s.block(DrainBlocks, stale.Text, "start a backend worker, so that queries find its blocks")
		return
	}
	_, delay := v.Probes().QueryDelays()
	delay = max(delay, v.Probes().IndexLag()) // while nothing renews the index, this grows as fast as time passes
	if visible := s.BuiltAt.Add(delay); j.net.Now().Before(visible) && s.hasRunningOwners() && !req.Force {
		s.seenAt = visible
		s.block(DrainBlocks, "queriers may not have seen its last block yet (blocklist_poll)",
			"wait until queriers have seen its last block at "+model.FormatTime(visible))
		return
	}
	s.done(DrainBlocks, "blocks contain its data: "+strings.Join(proofs, "; "))
}

// checkOwners reads from the owners of a tempod partition whether they have data that is in no block.
func (j *drainJudge) checkOwners(ctx context.Context, req DrainRequest, s *DrainStatus, v *model.Snapshot) (proofs,
	waiting []string) {
	confirmed := len(req.OwnerURLs) > 0
	var uploading []string
	var most int64
	instances, ok := v.Ring(s.ownerRing)
	for i := 0; ok && s.builders && !s.removeFirst && i < len(s.Owners); i++ {
		in, registered := instances.Instance(s.Owners[i])
		if !registered {
			continue
		}
		switch report := cmp.Or(in.Process(), new(model.Process)).Report; {
		case report == nil && hasRecordedUpload(in, s.Since):
			confirmed = true
		case report == nil && len(req.OwnerURLs) == 0 && !req.Force:
			waiting = append(waiting, fmt.Sprintf("%s cannot confirm it (%s)", in.ID, in.Evidence))
		case report == nil:
		case report.NotUploaded > 0:
			uploading, most = append(uploading, in.ID), max(most, report.NotUploaded)
		default:
			confirmed = true
		}
	}
	if len(uploading) > 0 {
		waiting = append(waiting, describeUploads(uploading, most))
	}
	for _, base := range req.OwnerURLs {
		if why := j.unflushedData(ctx, base, s); why != "" {
			waiting = append(waiting, why)
		}
	}
	if confirmed {
		proofs = append(proofs, "its owners confirm it")
	}
	return proofs, waiting
}

// hasRecordedUpload reports whether an owner has said in its ring entry that the bucket has all its spans, after its
// partition had stopped taking any.
func hasRecordedUpload(in *model.Instance, inactiveSince time.Time) bool {
	h, ok := ringapi.PublishedHolder(ringapi.HeldByLiveStores, &ring.Instance{Versions: in.Versions})
	return ok && h.State == ringapi.HolderEmpty && in.Heartbeat.After(inactiveSince)
}

// unflushedData returns why blocks may not hold all data of an owner; "" when they do.
func (j *drainJudge) unflushedData(ctx context.Context, base string, s *DrainStatus) string {
	ctx, cancel := context.WithTimeout(ctx, transport.DefaultTimeout)
	defer cancel()
	var status ringapi.DrainStatus
	err := j.net.RingAPI(ctx, strings.TrimSuffix(base, "/")+ringapi.PathPartitionDrain(s.Ring, s.Partition), "",
		&status)
	switch {
	case err != nil && len(s.Owners) == 0:
		return fmt.Sprintf("%s did not respond (%v). The partition's owners are stopped: "+
			"omit --ask if this owner has already confirmed that blocks contain its data", base, err)
	case err != nil:
		return fmt.Sprintf("%s did not respond: %v", base, err)
	case status.NotUploaded < 0:
		return fmt.Sprintf("%s does not own partition %d", base, s.Partition)
	case status.NotUploaded > 0:
		return describeUploads([]string{base}, status.NotUploaded)
	default:
		return ""
	}
}

// describeUploads sums up the owners that have data outside blocks. They hold copies of the same data, so it names the
// largest size and not the sum.
func describeUploads(owners []string, most int64) string {
	if len(owners) == 1 {
		return fmt.Sprintf("%s has %s that are not in a block yet", owners[0], humanize.Bytes(most))
	}
	return fmt.Sprintf("%d owners have up to %s that are not in a block yet", len(owners), humanize.Bytes(most))
}
