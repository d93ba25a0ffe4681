package traceclient

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/ringctl/ringctl/engine/trace"
	"github.com/ringctl/ringctl/internal/tracetree"
)

const (
	typeOTLP = "application/x-protobuf"
	// batchBytes is the size of a request, unless a single span is larger. maxSpanBytes is below the default limit of receivers.
	batchBytes   = 1 << 20
	maxSpanBytes = 15 << 20
)

// Importer sends OTLP JSON to a receiver. Call Read for each file, and then Flush.
type Importer struct {
	// Client is that of the receiver. Without it, the files are only checked.
	Client *Client
	// Progress is called after each request, Waiting before the pause after a temporary refusal. Both can be nil.
	Progress func(Transfer)
	Waiting  func(time.Duration, error)
	// Done counts what the receiver has accepted, also after an error.
	Done Transfer

	pending []byte // several TracesData messages in a row are one
	read    int64  // bytes of JSON, including those of pending
	seen    map[trace.ID]bool
}

// Read imports a sequence of JSON documents, which may be compressed with gzip. Errors in them start with name.
func (im *Importer) Read(ctx context.Context, name string, file io.Reader) error {
	r, err := uncompressed(file)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	documents := json.NewDecoder(r)
	for n := 1; ; n++ {
		var document json.RawMessage
		err := documents.Decode(&document)
		if errors.Is(err, io.EOF) {
			return nil
		}
		var otlp []byte
		if err == nil {
			otlp, err = convert(document)
		}
		if err != nil {
			return fmt.Errorf("%s: document %d: %s", name, n, tracetree.Line(err.Error()))
		}
		if err := im.add(ctx, otlp); err != nil {
			return err
		}
		im.read += int64(len(document)) + 1
	}
}

// uncompressed removes gzip and the byte order mark that some editors write.
func uncompressed(file io.Reader) (io.Reader, error) {
	r := bufio.NewReader(file)
	head, _ := r.Peek(3) // the next read returns the error
	if bytes.HasPrefix(head, []byte("\x1f\x8b")) {
		return gzip.NewReader(r)
	}
	if string(head) == "\ufeff" {
		_, _ = r.Discard(len(head)) // they are in the buffer
	}
	return r, nil
}

// convert returns the protobuf form of a document. It refuses other JSON, in which it would find no spans.
func convert(document []byte) ([]byte, error) {
	otlp, skipped, err := trace.FromJSONSkipping(nil, document)
	if err != nil || skipped.Spans > 0 {
		return nil, cmp.Or(err, skipped.First)
	}
	if len(otlp) > 0 {
		return otlp, nil
	}
	var keys map[string]json.RawMessage
	if json.Unmarshal(document, &keys) != nil || len(keys) > 0 && keys["resourceSpans"] == nil {
		return nil, errors.New("it has no resourceSpans, so it is not OTLP JSON")
	}
	return nil, nil
}

func (im *Importer) add(ctx context.Context, otlp []byte) error {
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
	return ctx.Err()
}

func (im *Importer) reject(spans int, why string) {
	if spans > 0 {
		im.Done.Rejected += spans
		im.Done.miss("rejected spans: %s", why)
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
	}
	if im.seen == nil {
		im.seen = map[trace.ID]bool{}
	}
	for t := range batch.Traces() {
		im.seen[batch.TraceID(t)] = true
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
		return "", 0, im.Client.unexpected("that of an OTLP receiver", fmt.Errorf("its type is %q", got))
	}
	partial := field(resp.Body, 1).bytes
	return tracetree.Line(string(field(partial, 2).bytes)), field(partial, 1).number, nil
}
