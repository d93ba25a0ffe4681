package traceclient

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/explore"
)

const (
	// parallelLookups hides the round trips of an export. Tempo divides a lookup into 50 jobs, and queues 2,000 jobs of
	// a tenant. fewLookups saves memory, unless the traces so far have had at most smallTrace bytes.
	parallelLookups, fewLookups = 32, 8
	smallTrace                  = 4 << 20
	// maxProblems bounds the problems that a transfer describes.
	maxProblems = 20
)

// Transfer counts what an export or import has moved.
type Transfer struct {
	Traces int   `json:"traces"`
	Spans  int   `json:"spans"`
	Bytes  int64 `json:"bytes"` // of JSON
	// Rejected counts the spans that an import could not store.
	Rejected int `json:"rejectedSpans"`
	// Limited is true if an export ended at the limit that was asked for, and further traces match.
	Limited bool `json:"limited"`
	// Partial is true if anything else is missing. Missing then describes the first problems.
	Partial bool     `json:"partial"`
	Missing []string `json:"missing,omitempty"`
	// Unsearched describes what is stored outside the range of an export.
	Unsearched []string `json:"unsearched,omitempty"`
}

func (t *Transfer) miss(format string, args ...any) {
	t.missUpTo(maxProblems, fmt.Sprintf(format, args...))
}

func (t *Transfer) missUpTo(limit int, text string) {
	t.Partial = true
	switch {
	case len(t.Missing) > limit:
	case slices.Contains(t.Missing, text):
	case len(t.Missing) < limit:
		t.Missing = append(t.Missing, text)
	default:
		t.Missing = append(t.Missing, "and more")
	}
}

// Exporter writes traces as OTLP JSON, one trace on each line, and each of them once.
type Exporter struct {
	Client *Client
	Out    io.Writer
	// Progress is called after each trace. It can be nil.
	Progress func(Transfer)
	// Done counts what was written, also after an error.
	Done Transfer

	seen    map[trace.ID]bool
	largest int // bytes of a trace
	many    explore.ManyReader
}

// Cover exports the traces of all slices, like [Exporter.Query]. It calls begin before each slice.
func (e *Exporter) Cover(ctx context.Context, c *Coverage, limit int, begin func(slice int)) error {
	e.Done.Unsearched = c.Unsearched
	if c.Missing != "" {
		e.Done.miss("%s", c.Missing)
	}
	for i, s := range c.Slices {
		begin(i)
		if err := e.Query(ctx, s, limit); err != nil || e.Done.Limited {
			return err
		}
	}
	if !c.Pins {
		return nil
	}
	ids, missing, err := e.Client.PinnedMatches(ctx, c.Slices[0].Query)
	for _, text := range missing {
		e.Done.miss("%s", text)
	}
	return cmp.Or(err, e.upTo(ctx, ids, limit))
}

// Query exports the traces that a search finds: all of them, or at most limit if that is not 0. s.Limit is the size of a page.
// Without cursors, it repeats the search with larger pages until one is not full.
func (e *Exporter) Query(ctx context.Context, s Search, limit int) error {
	if s.Order == "" && !HasOrder(s.Query) {
		s.IsQuick = true // the order only serves the cursor
		can, err := e.Client.CanOrder(ctx)
		if err != nil {
			return err
		}
		if can && hasHint(s.Query, mostRecentHint) {
			s.Order = "newest"
		} else if can {
			s.Order = "oldest"
		}
	}
	if limit > 0 {
		s.Limit = min(s.Limit, limit+1) // one more shows whether the limit cuts the export
	}
	for grown := false; ; {
		s.IsPage = !grown
		page, err := e.Client.Search(ctx, s)
		if grown && Status(err) == http.StatusBadRequest {
			e.Done.miss("traces after the first %d, because the server refuses a larger result: %v; export shorter ranges", len(e.seen), err)
			return nil
		}
		if err != nil {
			return err
		}
		if err := e.page(ctx, page, limit); err != nil || e.Done.Limited || !page.More {
			return err
		}
		switch page.NextCursor {
		case "":
			s.Limit, grown = s.Limit*4, true
		case s.Cursor:
			return e.Client.unexpected("the next page", fmt.Errorf("it repeats the cursor %s", s.Cursor))
		default:
			s.Cursor = page.NextCursor
		}
	}
}

func (e *Exporter) page(ctx context.Context, page *Results, limit int) error {
	if page.Partial {
		e.Done.miss("in the search: %s", page.Missing)
	}
	var ids []trace.ID
	for _, t := range page.Traces {
		if id, err := trace.ParseID(t.ID); err == nil { // the search has checked it
			ids = append(ids, id)
		}
	}
	return e.upTo(ctx, ids, limit)
}

// upTo exports traces until the export has limit of them; 0 is no limit.
func (e *Exporter) upTo(ctx context.Context, ids []trace.ID, limit int) error {
	ids = slices.DeleteFunc(ids, func(id trace.ID) bool { return e.seen[id] })
	if room := limit - len(e.seen); limit > 0 && len(ids) > room {
		ids, e.Done.Limited = ids[:room], true
	}
	return e.IDs(ctx, ids)
}

// IDs exports traces in the given order. One that is not found makes the export partial.
func (e *Exporter) IDs(ctx context.Context, ids []trace.ID) error {
	if e.seen == nil {
		e.seen = map[trace.ID]bool{}
	}
	ids = slices.DeleteFunc(slices.Clone(ids), func(id trace.ID) bool {
		repeated := e.seen[id]
		e.seen[id] = true
		return repeated
	})
	var reading sync.WaitGroup
	defer reading.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	batches := make(chan [][]byte) // the server reads the next batch while this one is written
	reading.Go(func() { e.readBatches(ctx, ids, batches) })
	for rest := ids; len(rest) > 0; {
		select {
		case batch := <-batches:
			if err := e.writeBatch(ctx, rest[:len(batch)], batch); err != nil {
				return err
			}
			rest = rest[len(batch):]
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// readBatches sends the results of [explore.ManyReader.Read] for all traces. It asks for at most twice as many as the
// server has last returned, because the server wastes work on those that do not fit.
func (e *Exporter) readBatches(ctx context.Context, ids []trace.ID, batches chan<- [][]byte) {
	for n := len(ids); len(ids) > 0; {
		batch := e.many.Read(ctx, e.Client, ids[:min(n, len(ids))], nil)
		select {
		case batches <- batch:
		case <-ctx.Done():
			return
		}
		ids = ids[len(batch):]
		n = 2 * len(batch)
	}
}

// writeBatch writes some traces, and looks up those whose OTLP is empty.
func (e *Exporter) writeBatch(ctx context.Context, ids []trace.ID, otlp [][]byte) error {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var ahead []chan error // of the lookups from the current one on
	found := make([]Lookup, len(ids))
	for i, id := range ids {
		for next := i + len(ahead); next < min(len(ids), i+e.window()); next++ {
			done := make(chan error, 1)
			ahead = append(ahead, done)
			if len(otlp[next]) > 0 {
				found[next].OTLP = otlp[next]
				close(done)
				continue
			}
			running.Go(func() {
				done <- retry(ctx, nil, func() (err error) {
					found[next], err = e.Client.Lookup(ctx, ids[next])
					return err
				})
			})
		}
		if err := <-ahead[0]; err != nil {
			return err
		}
		if err := e.write(id, found[i]); err != nil {
			return err
		}
		e.largest = max(e.largest, len(found[i].OTLP))
		ahead, found[i] = ahead[1:], Lookup{}
	}
	return nil
}

// window returns the number of traces that may be requested and not yet written.
func (e *Exporter) window() int {
	if e.largest == 0 || e.largest > smallTrace {
		return fewLookups
	}
	return parallelLookups
}

func (e *Exporter) write(id trace.ID, found Lookup) error {
	var spans trace.Batch
	if err := spans.Reset(found.OTLP); err != nil {
		return e.Client.unexpected("a trace", err)
	}
	n := spans.Spans() + spans.Rejected()
	switch {
	case found.Missing != "":
		e.Done.miss("in trace %s: %s", id, found.Missing)
	case n == 0:
		e.Done.miss("trace %s, which was not found", id)
	}
	if n == 0 {
		return nil
	}
	line, err := trace.AppendJSON(nil, found.OTLP, trace.JSONOptions{})
	if err != nil {
		return e.Client.unexpected("a trace", err)
	}
	line = append(escapeJSON(line), '\n')
	if _, err := e.Out.Write(line); err != nil {
		return err
	}
	e.Done.Traces++
	e.Done.Spans += n
	e.Done.Bytes += int64(len(line))
	if e.Progress != nil {
		e.Progress(e.Done)
	}
	return nil
}

// escapeJSON escapes the characters that JSON allows in strings, but that can control a terminal. The values stay the same.
func escapeJSON(text []byte) []byte {
	out := make([]byte, 0, len(text)+1)
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		if r < unicode.MaxASCII || unicode.IsGraphic(r) {
			out = append(out, text[:size]...)
		} else {
			for _, unit := range utf16.AppendRune(nil, r) {
				out = fmt.Appendf(out, `\u%04x`, unit)
			}
		}
		text = text[size:]
	}
	return out
}
