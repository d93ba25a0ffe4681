package traceclient

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

const (
	typeOTLP = "application/x-protobuf"
	// batchBytes is the size of a request, unless a single span is larger. maxSpanBytes is below the default limit of receivers.
	batchBytes   = 1 << 20
	maxSpanBytes = 15 << 20
	// maxLosses bounds the parts of files that are named. Their owner needs each position to repair them.
	maxLosses = 1000
)

// Importer sends spans to a receiver. Call Add for each part of a file, and then Flush.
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
			if err := im.Flush(ctx); err != nil {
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

// Flush sends the spans that were read and not sent yet.
func (im *Importer) Flush(ctx context.Context) error {
	var batch trace.Batch
	if err := batch.ResetChecked(im.pending); err != nil {
		return err
	}
	body := im.pending
	if batch.Rejected() > 0 { // Tempo would refuse the other spans with them
		body = batch.AppendSubset(nil, func(int) bool { return true })
		im.reject(batch.Rejected(), batch.Bad()[0].Reason.Explain())
	}
	rejected := 0
	if im.Client != nil && batch.Spans() > 0 {
		why, n, err := im.push(ctx, body)
		if err != nil {
			return err
		}
		rejected = int(min(n, uint64(batch.Spans())))
		im.reject(rejected, why)
		if rejected == 0 && why != "" { // such as an attribute that a limit has cut
			im.Done.miss("the receiver reports: %s", why)
		}
	}
	if im.seen == nil {
		im.seen = map[trace.ID]bool{}
	}
	for i := range batch.Spans() {
		im.seen[batch.TraceID(batch.TraceOf(i))] = true
	}
	im.Done.Traces, im.Done.Bytes, im.pending = len(im.seen), im.read, nil
	im.Done.Spans += batch.Spans() - rejected
	if im.Progress != nil {
		im.Progress(im.Done)
	}
	return nil
}

// push sends one export, and returns the partial success of the response.
func (im *Importer) push(ctx context.Context, otlp []byte) (why string, rejected uint64, err error) {
	var resp *Response
	err = retry(ctx, im.Waiting, func() (err error) {
		resp, err = im.Client.Do(ctx, Request{Method: http.MethodPost, Path: "/v1/traces", Body: otlp, ContentType: typeOTLP, Accept: typeOTLP})
		return err
	})
	if err != nil {
		return "", 0, err
	}
	if got := resp.Header.Get("Content-Type"); got != typeOTLP && len(resp.Body) > 0 {
		return "", 0, im.Client.unexpected("from an OTLP receiver", fmt.Errorf("its type is %q", got))
	}
	partial := field(resp.Body, 1).bytes
	return tracetree.Line(string(field(partial, 2).bytes)), field(partial, 1).number, nil
}
