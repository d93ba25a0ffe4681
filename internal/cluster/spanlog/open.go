package spanlog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
)

// openTopic is the note in the bucket that a topic may have spans that are in no block. Without it, nothing would show
// that spans are missing once the topic is gone, or once the configuration no longer names it.
type openTopic struct {
	id          string
	Topic       string `json:"topic"`
	Address     string `json:"address"`
	GroupPrefix string `json:"groupPrefix"`
	// BuiltUntil is a time before which all records were written that need no block any more.
	BuiltUntil time.Time `json:"builtUntil"`
}

const openPrefix = ledgerPrefix + "open/"

// openIDs returns the IDs of the open topics.
func openIDs(ctx context.Context, b Bucket) ([]string, error) {
	ids, err := b.List(ctx, openPrefix)
	for i := range ids {
		ids[i] = strings.TrimPrefix(ids[i], openPrefix)
	}
	return ids, err
}

// readOpen returns the note of a topic; ok is false if there is none. A damaged note stands for a topic without a
// name, and for all time.
func readOpen(ctx context.Context, b Bucket, id string) (t openTopic, ok bool, _ error) {
	found, err := getJSON(ctx, b, openPrefix+id, &t)
	if err == nil && !found {
		var ids []string
		ids, err = openIDs(ctx, b)
		t, found = openTopic{Topic: id, BuiltUntil: time.Unix(0, 0)}, slices.Contains(ids, id)
	}
	t.id = id
	return t, found, err
}

// giveUp marks the results for which a topic may have had spans, and closes the topic.
func (in *Installation) giveUp(ctx context.Context, t openTopic) error {
	if err := in.NoteLoss(ctx, Loss{t.id, AllPartitions, t.BuiltUntil, time.Now()}); err != nil {
		return err
	}
	return in.Bucket.Delete(ctx, openPrefix+t.id)
}

// CheckLeft is for a process without Kafka. It returns [ErrRefused] while the installation has an open topic, whose
// spans the process would not find. The topic with the name abandoned is marked as lost instead.
func (in Installation) CheckLeft(ctx context.Context, abandoned string) error {
	ctx, cancel := context.WithTimeout(ctx, bucketTimeout)
	defer cancel()
	ids, err := openIDs(ctx, in.Bucket)
	if err != nil {
		return err
	}
	for _, id := range ids {
		t, ok, err := readOpen(ctx, in.Bucket, id)
		if ok && t.Topic != abandoned {
			return refusal(fmt.Sprintf("the Kafka topic %s may have spans that are in no block, and this process has no "+
				"ingest.kafka.address. Keep ingest.kafka until all processes have another write_path, and have logged "+
				"%q. If the topic is gone for good, set ingest.kafka.abandon_topic: %s", t.Topic, closedMessage, t.Topic))
		}
		if ok {
			err = in.giveUp(ctx, t)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// IsDraining reports whether no tenant writes to Kafka by the settings of this process, while the topic may still have
// spans that queries find in no block. Other processes may have the earlier settings.
func (c *Client) IsDraining() bool { return !c.isClosed.Load() && !c.in.InUse() }

// watchClosing ends [Client.IsDraining] when the bucket has no open topic. That must not depend on the brokers.
func (c *Client) watchClosing(ctx context.Context) {
	if !c.IsDraining() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, bucketTimeout)
	defer cancel()
	ids, err := openIDs(ctx, c.in.Bucket)
	c.isClosed.Store(err == nil && len(ids) == 0)
}

// refusal is an [ErrRefused] with a text of its own.
type refusal string

func (r refusal) Error() string { return string(r) }

func (refusal) Is(target error) bool { return target == ErrRefused }

const closedMessage = "all spans of the Kafka topic are in blocks"

// syncOpen settles the other open topics of the installation, and opens this one if the caller asks for that. With
// refresh, it also rewrites the note of a topic that is open already.
func (c *Client) syncOpen(ctx context.Context, l *ledger, open, refresh bool) (wasReplaced bool, _ error) {
	ids, err := openIDs(ctx, c.in.Bucket)
	if err != nil {
		return false, err
	}
	isOpen := slices.Contains(ids, l.topicID)
	for _, id := range ids {
		if id == l.topicID {
			continue
		}
		isLost, err := c.settle(ctx, id, isOpen)
		if err != nil {
			return false, err
		}
		wasReplaced = wasReplaced || isLost
	}
	builtUntil := c.audit.builtUntil(l)
	if !open || (isOpen && (!refresh || builtUntil.IsZero())) {
		return wasReplaced, nil
	}
	if builtUntil.IsZero() {
		if builtUntil, err = c.oldestRecord(ctx); err != nil {
			return wasReplaced, err
		}
	}
	return wasReplaced, putJSON(ctx, c.in.Bucket, openPrefix+l.topicID,
		openTopic{Topic: c.cfg.Topic, Address: c.cfg.Address, GroupPrefix: c.groupPrefix, BuiltUntil: builtUntil.UTC()})
}

// oldestRecord returns the time of the oldest record of the topic, or the present if it has none.
func (c *Client) oldestRecord(ctx context.Context) (time.Time, error) {
	oldest := time.Now()
	first, err := c.admin.ListOffsetsAfterMilli(ctx, 0, c.cfg.Topic)
	if err = unlessPartial(err); err != nil {
		return oldest, fmt.Errorf("kafka: %w", err)
	}
	for _, o := range first[c.cfg.Topic] {
		if at := time.UnixMilli(o.Timestamp); o.Err == nil && o.Timestamp > 0 && at.Before(oldest) {
			oldest = at
		}
	}
	return oldest, nil
}

// settle deals with an open topic other than the one of this process. It reports whether that topic is gone.
//
// No process can say that it has read the last record of a topic that is gone, so its results are always marked. A
// topic that still exists has only been renamed in the configuration. It is closed if all its records are in blocks.
// Otherwise the new topic is refused, or, if that is in use already, the results are marked.
func (c *Client) settle(ctx context.Context, id string, isOwnOpen bool) (isLost bool, _ error) {
	t, ok, err := readOpen(ctx, c.in.Bucket, id)
	if !ok || err != nil {
		return false, err
	}
	exists, isBuilt, err := c.inspect(ctx, t)
	isAbandoned := t.Topic == c.cfg.AbandonTopic
	switch {
	case isBuilt && c.writes():
		return false, c.in.Bucket.Delete(ctx, openPrefix+id)
	case isBuilt:
		return false, nil
	case err != nil && !isAbandoned:
		return false, err
	case exists && !isOwnOpen && !isAbandoned:
		return false, fmt.Errorf("kafka: %w: this cluster has used the topic %s before, which has spans that are in no "+
			"block; go back to it until the block-builders have caught up, or set ingest.kafka.abandon_topic: %s",
			ErrRefused, t.Topic, t.Topic)
	case c.in.NoteLoss == nil:
		return !exists, nil
	case exists && !isAbandoned:
		return false, c.in.NoteLoss(ctx, Loss{id, AllPartitions, t.BuiltUntil, time.Now()})
	case t.Address != c.cfg.Address && !c.writes() && !isAbandoned: // a reader with a wrong address has lost nothing
		return false, nil
	}
	c.log.Error("a Kafka topic is gone that may have had spans that were in no block", "topic", t.Topic, "id", id)
	return true, c.in.giveUp(ctx, t)
}

// inspect reports whether the brokers still have an open topic, and whether blocks have all its records.
func (c *Client) inspect(ctx context.Context, t openTopic) (exists, isBuilt bool, _ error) {
	other := &Client{cfg: c.cfg, admin: c.admin, log: c.log, in: c.in, groupPrefix: t.GroupPrefix}
	other.cfg.Topic = t.Topic
	topic, err := other.describeTopic(kadm.WithAuthorizedOps(ctx)) // the option bypasses the client's cache
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		return false, false, nil
	}
	id := idOf(topic)
	if err == nil && id != t.id {
		id, err = other.identify(ctx, topic)
	}
	if err != nil || id != t.id {
		return false, false, err
	}
	l := &ledger{topicID: t.id, parts: map[int32]*ledgerEntry{}}
	if _, _, err := other.readIdentity(ctx, l, ""); err != nil {
		return true, false, err
	}
	all, err := other.status(ctx, l)
	return true, err == nil && allBuilt(all, topic), err
}

func allBuilt(all map[int32]PartitionStatus, topic kadm.TopicDetail) bool {
	for _, s := range all {
		if s.Next() != s.End {
			return false
		}
	}
	return len(all) >= len(topic.Partitions)
}
