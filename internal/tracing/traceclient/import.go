package traceclient

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

const (
	typeOTLP = "application/x-protobuf"
	// batchBytes is the size of a request, unless a single span is larger. maxSpanBytes is below the default limit of receivers.
	batchBytes   = 1 << 20
	maxSpanBytes = 15 << 20
	// parallelPushes hides the round trips of an import.
	parallelPushes = 8
	// maxLosses bounds the parts of files that are named. Their owner needs each position to repair them.
	maxLosses = 1000
)

// Importer sends spans to a receiver. Call Add for each part of a file, and then Flush, or Wait to give up.
type Importer struct {
	// Client is that of the receiver. Without it, the files are only checked.
	Client *Client
	// Progress is called after each request, Waiting before the pause after a temporary refusal. Both can be nil.
	Progress func(Transfer)
	Waiting  func(time.Duration, error)
	// Done counts what the receiver has accepted, also after an error.
	Done Transfer

	pending []byte // several TracesData messages in a row are one
	read    int64  // bytes of the files, including those of pending
	seen    map[trace.ID]bool

	sent     []*push // not counted yet, the oldest first
	accepted int     // requests since the last refusal; each allows one more at a time
}

// Add imports the spans of a TracesData message, which had a size in its file.
func (im *Importer) Add(ctx context.Context, otlp []byte, size int) error {
	parts, tooLarge, err := trace.Split(otlp, batchBytes)
	if err == nil && tooLarge > 0 {
		parts, tooLarge, err = trace.Split(otlp, maxSpanBytes)
	}
	if err != nil {
		return err
	}
	im.reject(tooLarge, fmt.Sprintf("larger than %d bytes", maxSpanBytes))
	for _, part := range parts {
		if len(im.pending)+len(part) > batchBytes {
			if err := im.send(ctx); err != nil {
				return err
			}
		}
		im.pending = append(im.pending, part...)
	}
	im.read += int64(size)
	return ctx.Err()
}

// Lose records a part of a file that cannot be imported, with the number of its spans as far as that is known.
func (im *Importer) Lose(where string, spans int, why error) {
	im.Done.Rejected += spans
	im.Done.missUpTo(maxLosses, tracetree.Line(where+": "+why.Error()))
}

func (im *Importer) reject(spans int, why string) {
	if spans > 0 {
		im.Done.Rejected += spans
		im.Done.missUpTo(maxLosses, "rejected spans: "+why)
	}
}

// Flush sends the spans that were read and not sent yet, and waits for all responses.
func (im *Importer) Flush(ctx context.Context) error {
	if err := im.send(ctx); err != nil {
		return err
	}
	return im.Wait(ctx)
}

// Wait waits for the requests in progress, and counts their spans.
func (im *Importer) Wait(ctx context.Context) error { return im.collect(ctx, 0) }

// push is one request of an import.
type push struct {
	body  []byte
	spans trace.Batch
	read  int64 // bytes of the files up to its end

	first sync.WaitGroup // of the first attempt, which sets the fields below
	resp  *Response
	err   error
}

func (p *push) attempt(ctx context.Context, c *Client) {
	p.resp, p.err = c.Do(ctx,
		Request{Method: http.MethodPost, Path: "/v1/traces", Body: p.body, ContentType: typeOTLP, Accept: typeOTLP})
}

// send starts a request with the pending spans, and waits until there is room for another one.
func (im *Importer) send(ctx context.Context) error {
	p := &push{body: im.pending, read: im.read}
	if err := p.spans.ResetChecked(im.pending); err != nil {
		return err
	}
	if p.spans.Rejected() > 0 { // Tempo would refuse the other spans with them
		p.body = p.spans.AppendSubset(nil, func(int) bool { return true })
		im.reject(p.spans.Rejected(), p.spans.Bad()[0].Reason.Explain())
	}
	if im.Client != nil && p.spans.Spans() > 0 {
		p.first.Go(func() { p.attempt(ctx, im.Client) })
	}
	im.pending, im.sent = nil, append(im.sent, p)
	return im.collect(ctx, min(im.accepted, parallelPushes-1))
}

// collect ends the oldest requests until a number of them is left. After a refusal it ends all, and repeats them one at
// a time, so that they do not compete for a rate limit. After an error it repeats none, but counts those that succeed.
func (im *Importer) collect(ctx context.Context, left int) (failure error) {
	for ; len(im.sent) > left; im.sent = slices.Delete(im.sent, 0, 1) {
		p := im.sent[0]
		p.first.Wait()
		im.accepted++
		err := p.err
		if err != nil && failure == nil {
			im.accepted, left = 0, 0
			isRepeated := false
			err = retry(ctx, im.Waiting, func() error {
				if isRepeated {
					p.attempt(ctx, im.Client)
				}
				isRepeated = true
				return p.err
			})
		}
		if err == nil {
			err = im.count(p)
		}
		if err != nil {
			failure, left = cmp.Or(failure, err), 0
		}
	}
	return failure
}

// count adds a successful request to the result, without the spans that its response rejects.
func (im *Importer) count(p *push) error {
	rejected := 0
	if p.resp != nil {
		if got := p.resp.Header.Get("Content-Type"); got != typeOTLP && len(p.resp.Body) > 0 {
			return im.Client.unexpected("from an OTLP receiver", fmt.Errorf("its type is %q", got))
		}
		partial := field(p.resp.Body, 1).bytes
		why := tracetree.Line(string(field(partial, 2).bytes))
		rejected = int(min(field(partial, 1).number, uint64(p.spans.Spans())))
		im.reject(rejected, why)
		if rejected == 0 && why != "" { // such as an attribute that a limit has cut
			im.Done.miss("the receiver reports: %s", why)
		}
	}
	if im.seen == nil {
		im.seen = map[trace.ID]bool{}
	}
	for i := range p.spans.Spans() {
		im.seen[p.spans.TraceID(p.spans.TraceOf(i))] = true
	}
	im.Done.Traces, im.Done.Bytes = len(im.seen), p.read
	im.Done.Spans += p.spans.Spans() - rejected
	if im.Progress != nil {
		im.Progress(im.Done)
	}
	return nil
}
