package receiver

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	defaultGroup = "tempod"
	// formerGroup is the default group of the Collector, of Tempo, and of tempod up to release 0.7.0.
	formerGroup = "otel-collector"
)

type startOffsets = map[string]map[int32]kgo.Offset

// continueFormerGroup starts each partition for which the default group has no offset where formerGroup stands.
//
// A receiver that replaces a member of that group would otherwise skip the records that arrived in between. It only
// reads the offsets, so it never disturbs that group. While both groups run, both read a record, which counts once.
func (k *kafkaReader) continueFormerGroup(ctx context.Context, starts startOffsets) error {
	var former kadm.OffsetResponses
	for topic, partitions := range starts {
		for partition, start := range partitions {
			if start.EpochOffset().Offset >= 0 {
				continue
			}
			if former == nil {
				var err error
				if former, err = k.formerOffsets(ctx); err != nil {
					return err // the client joins the group again
				}
			}
			if o, ok := former.Lookup(topic, partition); ok && k.continuesAt(o) {
				partitions[partition] = kgo.NewOffset().At(o.At)
				k.r.log.Info("reading from Kafka continues at the offset of another group", "group", formerGroup,
					"topic", topic, "partition", partition, "offset", o.At)
			}
		}
	}
	return nil
}

// formerOffsets returns the offsets of formerGroup. A group that this client may not read was not its own.
func (k *kafkaReader) formerOffsets(ctx context.Context) (kadm.OffsetResponses, error) {
	offsets, err := kadm.NewClient(k.client).FetchOffsets(ctx, formerGroup)
	if errors.Is(err, kerr.GroupAuthorizationFailed) || errors.Is(err, kerr.GroupIDNotFound) {
		return kadm.OffsetResponses{}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the offsets of the group %s: %w", formerGroup, err)
	}
	return offsets, nil
}

// continuesAt reports whether to start at an offset of formerGroup. With initial_offset: earliest that skips records,
// so the offset must look like one of tempod, which commits with a member ID that starts with its client ID.
func (k *kafkaReader) continuesAt(o kadm.OffsetResponse) bool {
	if o.Err != nil || o.At < 0 {
		return false
	}
	return k.cfg.InitialOffset != "earliest" || strings.HasPrefix(o.Metadata, k.cfg.ClientID+"-")
}
