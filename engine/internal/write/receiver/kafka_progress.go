package receiver

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	commitInterval = 5 * time.Second
	// maxCommitNote is the default of the brokers' setting offset.metadata.max.bytes.
	maxCommitNote = 4096
)

type topicPartition struct {
	topic     string
	partition int32
}

// position says which records of a partition are stored: those before Next, except the records of each tenant in
// Behind from its offset on. It is also the metadata of a commit, see docs/formats/other-files.md.
type position struct {
	Next   int64            `json:"next"`
	Behind map[string]int64 `json:"behind"`
}

// committable returns the offset before which all records are stored. So a reader that does not know the metadata of
// the commit stores some records twice, but loses none.
func (p position) committable() int64 {
	offset := p.Next
	for _, from := range p.Behind {
		offset = min(offset, from)
	}
	return offset
}

// note returns the metadata of a commit; "" if the offset says all, or if brokers would refuse it.
func (p position) note() string {
	text, err := json.Marshal(p)
	if err != nil || len(p.Behind) == 0 || len(text) > maxCommitNote {
		return ""
	}
	return string(text)
}

// assignment is a partition from the time when the group gives it to this reader until the group takes it away.
type assignment struct {
	position
	epoch     int32 // of the record before Next; -1 if unknown
	isChanged bool  // since the last commit
}

// progress has the position of each assigned partition.
type progress struct {
	// committing keeps a commit of a partition from overtaking the revocation of that partition.
	committing sync.Mutex

	mu         sync.Mutex
	partitions map[topicPartition]*assignment
	catchingUp map[string]bool // the tenants that have a reader of their own
}

// of returns the assignment of a record that the group's reader has polled. The caller holds mu.
func (p *progress) of(record *kgo.Record) *assignment {
	key := topicPartition{record.Topic, record.Partition}
	a := p.partitions[key]
	if a == nil || record.Offset < a.Next { // if the log was cut back, later offsets name other records
		start := &assignment{position: position{Next: record.Offset, Behind: map[string]int64{}}, epoch: -1}
		if a != nil {
			maps.Copy(start.Behind, a.Behind)
			maps.DeleteFunc(start.Behind, func(_ string, from int64) bool { return from >= record.Offset })
		}
		a, p.partitions[key] = start, start
	}
	return a
}

func (a *assignment) pass(record *kgo.Record) {
	a.Next, a.epoch, a.isChanged = record.Offset+1, record.LeaderEpoch, true
}

// resume continues each partition at the position in the metadata of its commit.
func (k *kafkaReader) resume(ctx context.Context, starts startOffsets) (startOffsets, error) {
	<-k.opened
	if k.cfg.hasDefaultGroup {
		if err := k.continueFormerGroup(ctx, starts); err != nil {
			return nil, err
		}
	}
	if !k.r.cfg.MultiTenant {
		return starts, nil
	}
	commits, err := kadm.NewClient(k.client).FetchOffsets(ctx, k.cfg.GroupID)
	if err != nil {
		return nil, fmt.Errorf("read the offsets of the group %s: %w", k.cfg.GroupID, err) // the client joins again
	}
	k.progress.mu.Lock()
	defer k.progress.mu.Unlock()
	commits.Each(func(o kadm.OffsetResponse) {
		var p position
		start, isAssigned := starts[o.Topic][o.Partition]
		if !isAssigned || json.Unmarshal([]byte(o.Metadata), &p) != nil || len(p.Behind) == 0 {
			return
		}
		if p.committable() == start.EpochOffset().Offset { // otherwise an operator has reset the offset
			starts[o.Topic][o.Partition] = kgo.NewOffset().At(p.Next)
			k.progress.partitions[topicPartition{o.Topic, o.Partition}] = &assignment{position: p, epoch: -1}
			for tenantID := range p.Behind {
				k.ensureCatchUp(tenantID)
			}
		}
	})
	return starts, nil
}

// commit commits the positions that have changed.
func (k *kafkaReader) commit(ctx context.Context) {
	k.progress.committing.Lock()
	defer k.progress.committing.Unlock()
	offsets, notes, changed := k.progress.takeChanges()
	ctx, cancel := context.WithTimeout(ctx, shutdownTimeout)
	defer cancel()
	ctx = kgo.PreCommitFnContext(ctx, func(r *kmsg.OffsetCommitRequest) error {
		for _, t := range r.Topics {
			for i, p := range t.Partitions {
				if note := notes[topicPartition{t.Topic, p.Partition}]; note != "" {
					t.Partitions[i].Metadata = &note
				}
			}
		}
		return nil
	})
	k.client.CommitOffsetsSync(ctx, offsets,
		func(_ *kgo.Client, _ *kmsg.OffsetCommitRequest, response *kmsg.OffsetCommitResponse, err error) {
			if err == nil {
				err = firstError(response)
			}
			if err == nil {
				changed = nil
			} else if k.r.refusals.due(refusalKind{status: "no commit"}) > 0 {
				k.r.log.Warn("offsets not committed; the next reader may read their spans again", "error", err)
			}
		})
	k.progress.mu.Lock()
	defer k.progress.mu.Unlock()
	for _, a := range changed {
		a.isChanged = true
	}
}

func (p *progress) takeChanges() (
	offsets map[string]map[int32]kgo.EpochOffset, notes map[topicPartition]string, changed []*assignment,
) {
	p.mu.Lock()
	defer p.mu.Unlock()
	offsets, notes = map[string]map[int32]kgo.EpochOffset{}, map[topicPartition]string{}
	for key, a := range p.partitions {
		if !a.isChanged {
			continue
		}
		offset := kgo.EpochOffset{Epoch: a.epoch, Offset: a.committable()}
		if offset.Offset != a.Next {
			offset.Epoch = -1
		}
		if offsets[key.topic] == nil {
			offsets[key.topic] = map[int32]kgo.EpochOffset{}
		}
		offsets[key.topic][key.partition], notes[key] = offset, a.note()
		a.isChanged, changed = false, append(changed, a)
	}
	return offsets, notes, changed
}

func firstError(response *kmsg.OffsetCommitResponse) error {
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode != 0 {
				return kerr.ErrorForCode(p.ErrorCode)
			}
		}
	}
	return nil
}

// revoked commits partitions before the group gives them to another member.
func (k *kafkaReader) revoked(ctx context.Context, client *kgo.Client, partitions map[string][]int32) {
	<-k.opened
	k.commit(ctx)
	k.lost(ctx, client, partitions)
}

// lost forgets partitions that this reader may no longer commit.
func (k *kafkaReader) lost(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
	k.progress.committing.Lock()
	defer k.progress.committing.Unlock()
	k.progress.mu.Lock()
	defer k.progress.mu.Unlock()
	maps.DeleteFunc(k.progress.partitions, func(key topicPartition, _ *assignment) bool {
		return slices.Contains(partitions[key.topic], key.partition)
	})
}
