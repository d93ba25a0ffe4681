package catalogtest

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"time"

	commonpb "go.opentelemetry.io/proto/otlp/common/v1"
	resourcepb "go.opentelemetry.io/proto/otlp/resource/v1"
	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Span describes a span of a test. Number is its span id and Trace the number of
// its trace, both from 1.
type Span struct{ Trace, Number int }

// UploadBlock uploads a block with spans that start at start, one millisecond
// apart by their number. created is the store's clock.
func UploadBlock(t testing.TB, b bucket.Bucket, tenantID string, start time.Time, created time.Time, spans []Span) *block.Meta {
	t.Helper()
	raw, err := proto.Marshal(request(start, spans))
	if err != nil {
		t.Fatal(err)
	}
	meta := UploadOTLP(t, b, tenantID, created, raw)
	if meta == nil || meta.Spans != int64(len(spans)) {
		t.Fatalf("no block of %d spans was uploaded", len(spans))
	}
	return meta
}

// UploadOTLP uploads a block with the spans of a TracesData message.
func UploadOTLP(t testing.TB, b bucket.Bucket, tenantID string, created time.Time, otlp []byte) (meta *block.Meta) {
	t.Helper()
	store, err := recent.Open(recent.Config{Dir: t.TempDir(), Now: func() time.Time { return created },
		Upload: func(ctx context.Context, _, dir string, m *block.Meta) error {
			meta = m
			return block.Upload(ctx, b, dir, m)
		}}, slog.New(slog.DiscardHandler), nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(store.Push(t.Context(), tenantID, otlp), store.Flush(t.Context()), store.Close()); err != nil {
		t.Fatal(err)
	}
	return meta
}

func request(start time.Time, spans []Span) *tracepb.TracesData {
	ss := &tracepb.ScopeSpans{}
	for _, s := range spans {
		id := TraceID(s.Trace)
		at := uint64(start.UnixNano()) + uint64(s.Number-1)*1_000_000
		ss.Spans = append(ss.Spans, &tracepb.Span{TraceId: id[:], SpanId: binary.BigEndian.AppendUint64(nil, uint64(s.Number)),
			Name: fmt.Sprintf("op %d", s.Number%5), StartTimeUnixNano: at, EndTimeUnixNano: at + 500_000})
	}
	service := &commonpb.AnyValue{Value: &commonpb.AnyValue_StringValue{StringValue: "shop"}}
	return &tracepb.TracesData{ResourceSpans: []*tracepb.ResourceSpans{{
		Resource:   &resourcepb.Resource{Attributes: []*commonpb.KeyValue{{Key: "service.name", Value: service}}},
		ScopeSpans: []*tracepb.ScopeSpans{ss}}}}
}

// TraceID returns the id of the trace with number n.
func TraceID(n int) (id trace.ID) {
	binary.BigEndian.PutUint32(id[:], uint32(n)*2654435761)
	binary.BigEndian.PutUint64(id[8:], uint64(n))
	return id
}

// Opener opens blocks, like a catalog.
type Opener interface {
	OpenSource(ctx context.Context, tenantID string, id block.ID) (columnar.Source, error)
}

// Read returns the numbers of all spans of some traces in blocks, sorted and with
// duplicates.
func Read(ctx context.Context, o Opener, tenantID string, blocks []*block.Meta, traces []int) ([]int, error) {
	var out []int
	for _, m := range blocks {
		source, err := o.OpenSource(ctx, tenantID, m.ID)
		if err != nil {
			return nil, err
		}
		b, ok := source.(*block.Block)
		if !ok {
			return nil, fmt.Errorf("block %s was not written by tempod", m.ID)
		}
		for _, n := range traces {
			otlp, err := b.Find(ctx, TraceID(n))
			if err != nil {
				return nil, err
			}
			var td tracepb.TracesData
			if err := proto.Unmarshal(otlp, &td); err != nil {
				return nil, err
			}
			for _, rs := range td.ResourceSpans {
				for _, ss := range rs.ScopeSpans {
					for _, s := range ss.Spans {
						out = append(out, int(binary.BigEndian.Uint64(s.SpanId)))
					}
				}
			}
		}
	}
	slices.Sort(out)
	return out, nil
}
