package client

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/ringapi"
)

// drainID identifies one deactivation of a partition.
type drainID struct {
	ring      string
	partition int32
	since     int64
}

// judgeBlocks checks that blocks contain the data of the owners and that in Kafka, and that queries see these blocks.
func (c *Client) judgeBlocks(ctx context.Context, req DrainRequest, s *DrainStatus, v *model.Snapshot) {
	proofs, waiting := c.checkOwners(ctx, req, s, v)
	if text, built := c.checkKafka(ctx, v, s.Ring, s.Partition, req.Force); !built {
		waiting = append(waiting, text)
	} else if text != "" {
		proofs = append(proofs, text)
	}
	id := drainID{s.Ring, s.Partition, s.Since.Unix()}
	if len(waiting) > 0 {
		c.builtAt.Store(id, time.Time{})
		s.block(DrainBlocks, strings.Join(waiting, "; "), "wait until blocks contain its data: "+waiting[0])
		return
	}
	if len(proofs) == 0 {
		return
	}
	earlier, _ := c.builtAt.LoadOrStore(id, req.BuiltAt)
	if s.BuiltAt, _ = earlier.(time.Time); s.BuiltAt.Before(s.Since) {
		s.BuiltAt = c.cfg.Now().UTC()
		c.builtAt.Store(id, s.BuiltAt)
	}
	_, delay := v.Probes().QueryDelays()
	if visible := s.BuiltAt.Add(delay); c.cfg.Now().Before(visible) && s.hasRunningOwners() && !req.Force {
		s.block(DrainBlocks, "queriers may not have seen its last block yet (blocklist_poll)",
			"wait until queriers have seen its last block at "+model.FormatTime(visible))
		return
	}
	s.done(DrainBlocks, "blocks contain its data: "+strings.Join(proofs, "; "))
}

// checkOwners reads from the owners of a tempod partition whether they have data that is in no block.
func (c *Client) checkOwners(ctx context.Context, req DrainRequest, s *DrainStatus, v *model.Snapshot) (proofs, waiting []string) {
	urls, confirmed := slices.Clone(req.OwnerURLs), len(req.OwnerURLs) > 0
	instances, ok := v.Ring("live-store")
	for i := 0; ok && s.Ring == "livestore-partitions" && !s.removeFirst && i < len(s.Owners); i++ {
		in, registered := instances.Instance(s.Owners[i])
		if !registered {
			continue
		}
		switch p := in.Process(); {
		case p == nil && len(req.OwnerURLs) == 0 && !req.Force:
			waiting = append(waiting, fmt.Sprintf("%s cannot confirm it (%s)", in.ID, in.Evidence))
		case p == nil:
		case p.Report == nil: // an older version
			urls, confirmed = append(urls, p.URL), true
		case p.Report.NotUploaded > 0:
			waiting = append(waiting, fmt.Sprintf("%s has %d bytes that are not in a block yet", in.ID, p.Report.NotUploaded))
		default:
			confirmed = true
		}
	}
	for _, base := range urls {
		if why := c.unflushedData(ctx, base, s); why != "" {
			waiting = append(waiting, why)
		}
	}
	if confirmed {
		proofs = append(proofs, "its owners confirm it")
	}
	return proofs, waiting
}

// checkKafka reports whether blocks contain all records of a partition, with the evidence. The text is "" if the ring
// has nothing to do with a topic that ringctl can read. A lag metric may be outdated, so it counts only with trustMetrics.
func (c *Client) checkKafka(ctx context.Context, v *model.Snapshot, ring string, id int32, trustMetrics bool) (text string, built bool) {
	const unknown = "it is unknown whether Kafka has data of the partition that is in no block: "
	if strings.Contains(ring, generatorGroup) {
		return "", true
	}
	l, err := c.SpanLog(ctx, v)
	switch {
	case err != nil:
		return strings.TrimSuffix(fmt.Sprintf("%s%v; %s", unknown, err, model.HintOf(err)), "; "), false
	case l == nil:
		return "", true
	case slices.Contains(l.Unavailable, id):
		return unknown + "it has no leader", false
	case l.Unbuilt(id) > 0:
		return fmt.Sprintf("Kafka has %s of partition %d that are in no block yet", model.Plural(int(l.Unbuilt(id)), "record"), id), false
	}
	i := slices.IndexFunc(l.Partitions, func(p ringapi.LogPartition) bool { return p.ID == id })
	switch {
	case !l.FromMetrics && i < 0:
		return "the topic has no records for it", true
	case !l.FromMetrics:
		return fmt.Sprintf("block-builders have committed its end offset %d", l.Partitions[i].End), true
	case i < 0 || l.Partitions[i].Consumers[0].LagUnknown:
		return unknown + "the brokers cannot be read (pass --kafka-config), and no block-builder reports its lag", false
	case !trustMetrics:
		return unknown + "the brokers cannot be read; pass --kafka-config, or --force to trust the block-builder's last measured lag of 0", false
	}
	return "its block-builder last measured a lag of 0", true
}

// unflushedData returns why blocks may not hold all data of an owner; "" when they do.
func (c *Client) unflushedData(ctx context.Context, base string, s *DrainStatus) string {
	ctx, cancel := context.WithTimeout(ctx, ownerTimeout)
	defer cancel()
	var status ringapi.DrainStatus
	err := c.fetchRingAPI(ctx, strings.TrimSuffix(base, "/")+ringapi.PathPartitionDrain(s.Ring, s.Partition), "", &status)
	switch {
	case err != nil && len(s.Owners) == 0:
		return fmt.Sprintf("%s did not respond (%v). Its owners are stopped: omit --ask if it has already confirmed that blocks contain its data", base, err)
	case err != nil:
		return fmt.Sprintf("%s did not respond: %v", base, err)
	case status.NotUploaded < 0:
		return fmt.Sprintf("%s does not own partition %d", base, s.Partition)
	case status.NotUploaded > 0:
		return fmt.Sprintf("%s has %d bytes that are not in a block yet", base, status.NotUploaded)
	default:
		return ""
	}
}
