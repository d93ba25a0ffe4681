package spanlog

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
)

// The ledger of a topic is kept under the topic's ID, so that the offsets of a deleted topic never count for a new one
// with the same name. Brokers before Kafka 2.8 and Redpanda 25.2 have no IDs, so the name stands in. When such brokers
// are upgraded, the topic gains an ID although no record changes, and its ledger stays under the name.

func hasID(topic kadm.TopicDetail) bool { return topic.ID != kadm.TopicID{} }

func nameID(topic string) string { return "name-" + topic }

// idOf returns the ID of a topic as text.
func idOf(topic kadm.TopicDetail) string {
	if !hasID(topic) {
		return nameID(topic.Topic)
	}
	return hex.EncodeToString(topic.ID[:])
}

// firstID is the note in the bucket about the first ID that was seen of a topic whose ledger is under its name. It
// makes all processes agree, and keeps a topic that is created later from continuing that ledger too.
type firstID struct {
	ID string `json:"id"`
	// IsSame says that the topic has only gained the ID. Otherwise it was replaced at the same time.
	IsSame bool `json:"same"`
}

// identify returns the ID of the ledger that belongs to a topic.
func (c *Client) identify(ctx context.Context, topic kadm.TopicDetail) (string, error) {
	inBucket, cancel := context.WithTimeout(ctx, bucketTimeout)
	defer cancel()
	if !hasID(topic) {
		return c.identifyByName(inBucket)
	}
	id := idOf(topic)
	named := &ledger{topicID: nameID(topic.Topic), parts: map[int32]*ledgerEntry{}}
	if wasNamed, err := getJSON(inBucket, c.in.Bucket, named.originName(), new(origin)); !wasNamed {
		return id, err
	}
	var first firstID
	noteName := ledgerPrefix + named.topicID + "/id.json"
	isNoted, err := getJSON(inBucket, c.in.Bucket, noteName, &first)
	if err == nil && !isNoted {
		ctx, cancel := context.WithTimeout(ctx, 4*bucketTimeout)
		defer cancel()
		first.ID = id
		first.IsSame, err = c.continues(ctx, topic, named)
		if err == nil {
			err = putJSON(ctx, c.in.Bucket, noteName, first)
		}
	}
	if first.IsSame && first.ID == id {
		return named.topicID, err
	}
	return id, err
}

// identifyByName is for a broker that names no ID. Brokers that are upgraded already may have named one.
func (c *Client) identifyByName(ctx context.Context) (string, error) {
	ids, err := openIDs(ctx, c.in.Bucket)
	if err != nil {
		return "", err
	}
	for _, id := range ids {
		t, ok, err := readOpen(ctx, c.in.Bucket, id)
		if err != nil || (ok && t.Topic == c.cfg.Topic && t.Address == c.cfg.Address) {
			return id, err
		}
	}
	return nameID(c.cfg.Topic), nil
}

// continues reports whether a topic with an ID is the one that had the ledger under its name.
//
// A topic that was created again lacks records that the ledger knows. And Kafka deletes the claim with the topic, so a
// topic without a claim counts only if it has records, and is at the same address.
func (c *Client) continues(ctx context.Context, topic kadm.TopicDetail, named *ledger) (bool, error) {
	claims, err := c.awaitCommits(ctx, c.ownerGroup())
	if err != nil && !IsDenied(err) {
		return false, err
	}
	extents, err := c.extents(ctx)
	if err != nil {
		return false, err
	}
	if len(extents) < len(topic.Partitions) {
		return false, fmt.Errorf("kafka: topic %s has partitions without a leader", topic.Topic)
	}
	stored, err := c.in.Bucket.List(ctx, ledgerPrefix+named.topicID+"/")
	if err != nil {
		return false, err
	}
	hasRecords := false
	for partition, extent := range extents {
		hasRecords = hasRecords || extent.End > 0
		if slices.Contains(stored, named.progressName(partition)) {
			err = errors.Join(err, named.read(ctx, c.in.Bucket, partition))
		}
		if err != nil || extent.End < named.entry(partition).known.Next() {
			return false, err
		}
	}
	// This comes after the offsets, because a process that takes the topic for a new one notes that before it writes.
	other := &ledger{topicID: idOf(topic)}
	if hasBegun, err := getJSON(ctx, c.in.Bucket, other.originName(), new(origin)); err != nil || hasBegun {
		return false, err
	}
	note, isOpen, err := readOpen(ctx, c.in.Bucket, named.topicID)
	hasMoved := isOpen && note.Address != c.cfg.Address
	return claims[0].metadata != "" || (hasRecords && !hasMoved), err
}

// presumeID returns the ID of the ledger with which a process works until [Client.identify] succeeds. last may be nil.
func (c *Client) presumeID(ctx context.Context, last *admission, topic kadm.TopicDetail) string {
	gainsID := last != nil && last.brokerID == kadm.TopicID{}
	if last.isAbout(topic) || gainsID {
		return last.ledger.topicID
	}
	commits, _ := c.commits(ctx, c.groupPrefix+BuilderGroup) // without them, the brokers' ID is the best guess
	for _, committed := range commits {
		var p Progress
		if json.Unmarshal([]byte(committed.metadata), &p) == nil && p.TopicID == nameID(topic.Topic) {
			return p.TopicID
		}
	}
	return idOf(topic)
}
