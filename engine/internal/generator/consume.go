package generator

import (
	"context"
	"maps"
	"strconv"
	"time"

	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/internal/cluster/spanlog"
)

// Group names the consumer group of metrics-generators in metrics, as in Tempo.
const Group = "metrics-generator"

// SpanLog reads the partitions of the span log that are assigned to this generator.
type SpanLog interface {
	Poll(ctx context.Context) ([]spanlog.Entry, error)
	Commit(ctx context.Context, offsets map[int32]int64) error
	Close()
}

// positions holds an offset for each partition of the span log.
type positions map[int32]int64

// lower sets the offset of a partition unless it has a lower one.
func (p positions) lower(partition int32, offset int64) {
	if old, ok := p[partition]; !ok || offset < old {
		p[partition] = offset
	}
}

// Assigned prepares for reading partitions whose last record lies before ends. Saved positions beyond that belong to an
// earlier topic of the same name.
func (g *Generator) Assigned(ends map[int32]int64) {
	g.mu.Lock()
	for partition, end := range ends {
		if g.read[partition] > end {
			delete(g.read, partition)
		}
	}
	g.mu.Unlock()
	for _, i := range g.instances() {
		i.mu.Lock()
		for partition, end := range ends {
			if i.counted[partition] > end {
				delete(i.counted, partition)
			}
		}
		i.mu.Unlock()
	}
}

// Release saves what was counted of partitions that another generator takes over, and commits where that one continues. This
// saves the counts of all other partitions, too. Their offsets are committed at once: if this generator crashed before the next
// commit, another one would count the same spans again.
func (g *Generator) Release(partitions []int32, commit func(offsets map[int32]int64)) {
	g.committing.Lock()
	defer g.committing.Unlock()
	for _, i := range g.instances() {
		if i.hasUnsaved() {
			if err := i.collect(time.Now(), false); err != nil {
				g.log.Error("collection of generated metrics failed", "tenant", i.tenant, "err", err)
			}
		}
	}
	commit(g.savedPositions())
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, p := range partitions {
		g.metrics.lag.Forget(Group, p)
		delete(g.read, p)
		delete(g.committed, p)
	}
}

// consume counts the spans of the span log until ctx ends.
func (g *Generator) consume(ctx context.Context, spans SpanLog) {
	for ctx.Err() == nil {
		entries, err := spans.Poll(ctx)
		if err != nil {
			g.log.Warn("cannot read the span log, retrying", "err", err)
			select {
			case <-ctx.Done():
			case <-time.After(time.Second):
			}
		}
		for _, e := range entries {
			g.count(e)
		}
	}
}

// count counts the spans of a record, unless the saved counters contain them already.
func (g *Generator) count(e spanlog.Entry) {
	partition := e.Section.Partition
	if g.hasRead(partition, e.Offset) {
		return
	}
	otlp, err := spanlog.Decode(nil, e.Value)
	if err == nil && len(otlp) > 0 {
		var i *instance
		if i, err = g.instance(e.Tenant); err == nil {
			err = i.pushFrom(partition, e.Offset, otlp)
		}
	}
	if err == ErrStopped { //nolint:errorlint // never wrapped
		return
	}
	if err != nil {
		g.log.Error("skipped a record that cannot be decoded", "partition", partition, "offset", e.Offset, "tenant", e.Tenant, "err", err)
	}
	g.metrics.lag.Set(Group, partition, e.Behind, e.Time)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.read[partition] = e.Offset + 1
}

// hasRead reports whether a record lies before the position of its partition. The Kafka client can repeat such records
// after a change of the leader. Another generator may have counted them, so the tenants' own positions do not suffice.
func (g *Generator) hasRead(partition int32, offset int64) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return offset < g.read[partition]
}

// savedPositions returns the offset up to which the saved counters contain the spans of each partition that is read.
func (g *Generator) savedPositions() positions {
	g.mu.Lock()
	out := maps.Clone(g.read)
	g.mu.Unlock()
	for _, i := range g.instances() {
		i.mu.Lock()
		for _, unsaved := range []positions{i.saving, i.unsaved} {
			for partition, offset := range unsaved {
				if _, ok := out[partition]; ok {
					out.lower(partition, offset)
				}
			}
		}
		i.mu.Unlock()
	}
	return out
}

// commit commits the offsets of the saved counters, so that after a crash another generator continues there.
func (g *Generator) commit(ctx context.Context, spans SpanLog) {
	g.committing.Lock()
	defer g.committing.Unlock()
	saved := g.savedPositions()
	g.mu.Lock()
	maps.DeleteFunc(saved, func(partition int32, offset int64) bool { return g.committed[partition] == offset })
	g.mu.Unlock()
	if len(saved) == 0 {
		return
	}
	if err := spans.Commit(ctx, saved); err != nil {
		g.log.Warn("cannot commit the position in the span log, retrying", "err", err)
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	maps.Copy(g.committed, saved)
}

// positionFamily saves the positions in the span log next to the counters, so that both always belong together.
const positionFamily = "tempod_span_log_position"

func (p positions) family() *dto.MetricFamily {
	f := &dto.MetricFamily{Name: proto.String(positionFamily), Type: dto.MetricType_GAUGE.Enum()}
	for partition, offset := range p {
		f.Metric = append(f.Metric, &dto.Metric{Gauge: &dto.Gauge{Value: proto.Float64(float64(offset))},
			Label: []*dto.LabelPair{{Name: proto.String("partition"), Value: proto.String(strconv.Itoa(int(partition)))}}})
	}
	return f
}

// takePositions removes the positions from saved families.
func takePositions(families []*dto.MetricFamily) (positions, []*dto.MetricFamily) {
	p := positions{}
	if len(families) == 0 || families[0].GetName() != positionFamily {
		return p, families
	}
	for _, m := range families[0].Metric {
		if partition, err := strconv.ParseInt(m.Label[0].GetValue(), 10, 32); err == nil {
			p[int32(partition)] = int64(m.Gauge.GetValue())
		}
	}
	return p, families[1:]
}
