// Package translator converts spans of Jaeger and Zipkin to OTLP, with the
// translators of the OpenTelemetry Collector.
//
// The translators have the version that Tempo uses: later ones rename attributes.
//
// Decoded spans can be a hundred times larger than their message. A message is
// therefore converted in parts, and all parts in progress share a fixed memory.
package translator

import (
	"context"
	"errors"
	"fmt"

	"go.opentelemetry.io/collector/pdata/ptrace"
	"golang.org/x/sync/semaphore"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

const (
	// partSize is the size of a part with several spans.
	partSize = 64 << 10
	// maxSpan is the size above which a span may have only maxElements tags and logs. The time to convert it grows
	// with the square of their number.
	maxSpan     = 128 << 10
	maxElements = 1 << 14
	// maxInProgress is the total size of all parts that are converted at the same time.
	maxInProgress = 4 * maxSpan
	// maxProcess is the size above which the description of the sender, which is repeated for each part, may have only
	// maxProcessTags tags.
	maxProcess     = partSize / 4
	maxProcessTags = 1 << 10
)

// ErrTooLarge is wrapped when a message or a span exceeds its limit.
var ErrTooLarge = errors.New("too large")

// Translator converts messages. It is safe for concurrent use.
type Translator struct {
	memory *semaphore.Weighted
}

// New returns a translator.
func New() *Translator { return &Translator{semaphore.NewWeighted(maxInProgress)} }

// Format is an encoding of messages with spans.
type Format func(message []byte) (spans, error)

// spans is a message whose spans are not decoded yet.
type spans struct {
	data     []byte
	next     func(data []byte) (int, error)                      // the size of the first span
	decode   func(part []byte, count int) (ptrace.Traces, error) // decodes consecutive spans
	elements func(span []byte) int                               // counts tags, logs and the like; nil if spans are small
}

// Translate returns the spans of a message as an ExportTraceServiceRequest of at most limit bytes. It skips
// and counts invalid spans, and fails if it cannot tell where they end.
func (t *Translator) Translate(
	ctx context.Context, f Format, message []byte, limit int,
) ([]byte, trace.Skipped, error) {
	s, err := f(message)
	if err != nil {
		return nil, trace.Skipped{}, err
	}
	c := conversion{spans: s, memory: t.memory, limit: limit}
	err = c.convert(ctx, s.data, partSize)
	return c.out, c.skipped, err
}

// maxSkipped bounds the invalid spans of a message, because each one is decoded on its own.
const maxSkipped = 10_000

// conversion is the state of one message.
type conversion struct {
	spans
	memory  *semaphore.Weighted
	limit   int
	out     []byte
	skipped trace.Skipped
}

// convert appends spans in parts of about a size. It repeats a part that fails span by span.
func (c *conversion) convert(ctx context.Context, data []byte, partSize int) error {
	for len(data) > 0 {
		size, count, err := c.part(data, partSize)
		if err != nil {
			return err
		}
		switch err := c.appendPart(ctx, data[:size], count); {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil && count > 1:
			if err := c.convert(ctx, data[:size], 0); err != nil {
				return err
			}
		case err != nil:
			if c.skipped.Add(1, err); c.skipped.Spans > maxSkipped {
				return c.skipped.First
			}
		case len(c.out) > c.limit:
			return fmt.Errorf("spans %w: more than %d bytes of OTLP; lower the batch size of the sender", ErrTooLarge, c.limit)
		}
		data = data[size:]
	}
	return nil
}

// part returns the size and number of the spans to decode next: at least one.
func (s *spans) part(data []byte, partSize int) (size, count int, err error) {
	for size < len(data) {
		n, err := s.next(data[size:])
		if err != nil {
			return 0, 0, err
		}
		if count > 0 && size+n > partSize {
			break
		}
		size += n
		count++
	}
	return size, count, nil
}

func (c *conversion) appendPart(ctx context.Context, part []byte, count int) (err error) {
	if len(part) > maxSpan && (c.elements == nil || c.elements(part) > maxElements) {
		return fmt.Errorf("span %w: more than %d tags and logs", ErrTooLarge, maxElements)
	}
	size := int64(min(len(part), maxInProgress))
	if err := c.memory.Acquire(ctx, size); err != nil {
		return err
	}
	defer c.memory.Release(size)
	defer func() {
		if p := recover(); p != nil { // the translators trust their input, such as lists without null
			err = fmt.Errorf("span cannot be converted: %v", p)
		}
	}()
	traces, err := c.decode(part, count)
	if err != nil {
		return err
	}
	otlp, err := (&ptrace.ProtoMarshaler{}).MarshalTraces(traces) // the fields of ExportTraceServiceRequest
	c.out = append(c.out, otlp...)
	return err
}
