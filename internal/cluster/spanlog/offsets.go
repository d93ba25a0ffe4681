package spanlog

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// BuilderGroup is the consumer group of block-builders. Its offset is the start of the first section that is not in a
// block yet.
const BuilderGroup = ringapi.BuilderGroup

// Boundary is the start of a section and the time at which everything before it was in blocks.
type Boundary struct {
	Offset int64 `json:"o"`
	Unix   int64 `json:"t"`
}

// maxBoundaries bounds the metadata of a committed offset, which Kafka limits to 4 KiB.
const maxBoundaries = 60

// Progress describes how far a partition is in blocks. The latest boundary is the committed offset.
type Progress []Boundary

// Next returns the offset of the first record that is not in a block, and false if there are no blocks yet.
func (p Progress) Next() (int64, bool) {
	if len(p) == 0 {
		return 0, false
	}
	return p[len(p)-1].Offset, true
}

// Idle returns when a builder last found nothing to build at the committed offset, or the zero time. It says so by
// committing that offset again. Records count as late only from then, because their section may last for minutes.
func (p Progress) Idle() time.Time {
	if n := len(p); n > 1 && p[n-1].Offset == p[n-2].Offset {
		return time.Unix(p[n-1].Unix, 0)
	}
	return time.Time{}
}

// Until returns the progress up to an offset. Its end is a boundary, so that sections are found again.
func (p Progress) Until(offset int64) Progress {
	for len(p) > 0 && p[len(p)-1].Offset > offset {
		p = p[:len(p)-1]
	}
	return p
}

// Before returns the latest boundary that was committed at or before a time, or the oldest one that is known.
func (p Progress) Before(t time.Time) (int64, bool) {
	if len(p) == 0 {
		return 0, false
	}
	best := p[0]
	for _, b := range p {
		if b.Unix <= t.Unix() {
			best = b
		}
	}
	return best.Offset, true
}

// Position returns the committed offset and when it was committed, if that is known. Without one it returns begin.
func (p Progress) Position(begin int64) (offset int64, at time.Time) {
	if len(p) == 0 {
		return begin, at
	}
	last := p[len(p)-1]
	if last.Unix > 0 {
		at = time.Unix(last.Unix, 0).UTC()
	}
	return max(last.Offset, begin), at
}

// progress reads the committed offsets of a consumer group.
func (c *Client) progress(ctx context.Context, group string) (map[int32]Progress, error) {
	all, err := c.admin.FetchOffsets(ctx, group)
	if errors.Is(err, kerr.GroupIDNotFound) {
		return map[int32]Progress{}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("kafka: offsets of group %s: %w", group, err)
	}
	out := map[int32]Progress{}
	for partition, o := range all[c.cfg.Topic] {
		if o.Err != nil {
			return nil, fmt.Errorf("kafka: offset of group %s, partition %d: %w", group, partition, o.Err)
		}
		if o.At < 0 {
			continue
		}
		var p Progress
		if json.Unmarshal([]byte(o.Metadata), &p) != nil || len(p) == 0 || p[len(p)-1].Offset != o.At { // committed by a block-builder of Tempo
			p = Progress{{Offset: o.At}}
		}
		out[partition] = p
	}
	return out, nil
}

// Commit records that everything before offset is in blocks.
func (c *Client) Commit(ctx context.Context, partition int32, p Progress, offset int64, now time.Time) (Progress, error) {
	if !p.Idle().IsZero() { // repeats would displace the boundaries from which live-stores start
		p = p[:len(p)-1]
	}
	p = append(p[max(0, len(p)-maxBoundaries+1):len(p):len(p)], Boundary{offset, now.Unix()})
	return p, c.commit(ctx, BuilderGroup, partition, p)
}

// CommitRead records that a consumer group has read everything before offset. Live-stores do not need it: it shows operators
// how far they are.
func (c *Client) CommitRead(ctx context.Context, group string, partition int32, offset int64, now time.Time) error {
	return c.commit(ctx, group, partition, Progress{{offset, now.Unix()}})
}

func (c *Client) commit(ctx context.Context, group string, partition int32, p Progress) error {
	metadata, err := json.Marshal(p)
	if err != nil {
		return err
	}
	offset, _ := p.Next()
	var o kadm.Offsets
	o.Add(kadm.Offset{Topic: c.cfg.Topic, Partition: partition, At: offset, LeaderEpoch: -1, Metadata: string(metadata)})
	if err := c.admin.CommitAllOffsets(ctx, group, o); err != nil {
		return fmt.Errorf("kafka: commit offset %d of partition %d, group %s: %w", offset, partition, group, err)
	}
	return nil
}
