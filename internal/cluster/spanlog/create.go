package spanlog

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
)

// replicas is the number of replicas of a new topic, if there are so many brokers. Two of three must have a record
// before it is acknowledged.
const replicas = 3

// The settings of a topic that tempod sets.
const (
	cleanupPolicy   = "cleanup.policy"
	maxMessageBytes = "max.message.bytes"
	minInSync       = "min.insync.replicas"
	uncleanElection = "unclean.leader.election.enable"
)

// hostedRecordBytes is the highest max.message.bytes that Confluent Cloud and Amazon MSK Serverless allow.
const hostedRecordBytes = 8 << 20

// createTopic creates the topic with the settings on which the spans depend, whatever the brokers' defaults are.
//
// Hosted brokers limit or fix some of these settings, and name them only in a text for people. So each refusal is
// followed by a request for less. That hides nothing: the client adopts the settings that the topic has got, and
// [Client.Risks] reports the unsafe ones.
func (c *Client) createTopic(ctx context.Context, brokers int) error {
	var reasons []error
	// A service may show fewer brokers than the replicas that it demands.
	for _, copies := range slices.Compact([]int{min(replicas, brokers), replicas}) {
		for _, settings := range c.settingsToTry(copies) {
			response, err := c.admin.CreateTopic(ctx, c.cfg.Partitions, int16(copies), settings, c.cfg.Topic)
			if err == nil && len(reasons) > 0 {
				c.log.Info("created the Kafka topic with the settings that the brokers allow", "topic", c.cfg.Topic,
					"refused", errors.Join(reasons...))
			}
			if err == nil || errors.Is(err, kerr.TopicAlreadyExists) {
				return nil
			}
			reason := withMessage(err, response.ErrMessage)
			if !slices.ContainsFunc(reasons, func(known error) bool { return known.Error() == reason.Error() }) {
				reasons = append(reasons, reason)
			}
			if !mayBeAboutSettings(err) {
				break
			}
		}
	}
	return fmt.Errorf("kafka: %w: create topic %s: %w", ErrNoTopic, c.cfg.Topic, errors.Join(reasons...))
}

func mayBeAboutSettings(err error) bool {
	return errors.Is(err, kerr.PolicyViolation) || errors.Is(err, kerr.InvalidConfig) ||
		errors.Is(err, kerr.InvalidRequest)
}

// settingsToTry returns the settings of a new topic, the best ones first. Large records are given up first, because
// a distributor divides a trace into smaller ones.
func (c *Client) settingsToTry(copies int) []map[string]*string {
	recordBytes := c.cfg.MaxRecordBytes + 1<<16
	best := map[string]*string{
		cleanupPolicy:   new("delete"),
		maxMessageBytes: new(strconv.Itoa(recordBytes)),
		minInSync:       new(strconv.Itoa(max(1, copies-1))),
		uncleanElection: new("false"),
	}
	all := []map[string]*string{best}
	for _, omitted := range [][]string{
		{},
		{uncleanElection},
		{uncleanElection, maxMessageBytes},
		{uncleanElection, minInSync},
		{uncleanElection, minInSync, maxMessageBytes},
		{uncleanElection, minInSync, maxMessageBytes, cleanupPolicy},
	} {
		settings := maps.Clone(best)
		settings[maxMessageBytes] = new(strconv.Itoa(min(recordBytes, hostedRecordBytes)))
		for _, key := range omitted {
			delete(settings, key)
		}
		all = append(all, settings)
	}
	return all
}

// withMessage adds what a broker has said to the general text of its error code.
func withMessage(err error, message string) error {
	if err == nil || message == "" {
		return err
	}
	return fmt.Errorf("%w The broker says: %q", err, message)
}
