package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/naming"
	"github.com/ringctl/ringctl/engine/ringapi"
)

// SpanLog reads the state of the Kafka topic and its consumers from a tempod process. For Tempo it reads the
// brokers, or else the metrics of the consumers. It returns nil if the cluster does not use Kafka.
func (c *Client) SpanLog(ctx context.Context, s *model.Snapshot) (*ringapi.SpanLog, error) {
	usesKafka := func(p *model.Process) bool { return p.Report != nil && slices.Contains(p.Report.WritePaths, "kafka") }
	if _, ok := s.Ring(ringapi.BuilderGroup); !ok && !slices.ContainsFunc(s.Probes().Processes, usesKafka) {
		return c.tempoSpanLog(ctx, s)
	}
	errs := []error{errors.New("no block-builder or live-store is healthy")}
	for i, base := range c.spanLogURLs(s) {
		l, err := c.spanLog(ctx, strings.TrimSuffix(base, "/"))
		if err == nil {
			return l, nil
		}
		errs = append(errs[:i], err)
	}
	return nil, &model.Error{Code: model.CodeNoView, Op: "read the state of the Kafka topic", Err: errors.Join(errs...),
		Hint: "set --http-port to the HTTP port of block-builders and live-stores, or name one with --http"}
}

func (c *Client) spanLog(ctx context.Context, base string) (*ringapi.SpanLog, error) {
	ctx, cancel := context.WithTimeout(ctx, ownerTimeout)
	defer cancel()
	body, err := c.get(ctx, base+ringapi.PathSpanLog())
	if err != nil {
		return nil, err
	}
	var l ringapi.SpanLog
	if err := json.Unmarshal(body, &l); err != nil {
		return nil, fmt.Errorf("read %s%s: %w", base, ringapi.PathSpanLog(), err)
	}
	l.Topic = naming.Printable(l.Topic)
	printableConsumers(&l)
	return &l, nil
}

// maxSpanLogURLs bounds how many processes are tried, because each may cost a timeout.
const maxSpanLogURLs = 4

// spanLogURLs returns the base URLs of processes that use Kafka: those of the configuration, or block-builders and live-stores.
func (c *Client) spanLogURLs(s *model.Snapshot) []string {
	if configured := slices.Concat(c.cfg.KafkaStatus, c.cfg.HTTP); len(configured) > 0 {
		return configured
	}
	urls, _ := c.ServerURLs(s, ringapi.BuilderGroup, "live-store") // any of them knows the state of Kafka
	return urls[:min(len(urls), maxSpanLogURLs)]
}

func printableConsumers(l *ringapi.SpanLog) {
	for _, p := range l.Partitions {
		for i := range p.Consumers {
			p.Consumers[i].Group, p.Consumers[i].Instance = naming.Printable(p.Consumers[i].Group), naming.Printable(p.Consumers[i].Instance)
		}
	}
}
