package traceclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// Lookup is the result of reading one trace.
type Lookup struct {
	// OTLP is an encoded TracesData message. It is empty if no span was found.
	OTLP []byte
	// Missing describes what the server left out; "" if the trace is complete.
	Missing string

	cut bool // for its size; the server then also returns shares of the trace
}

// Fields of tempopb.TraceByIDResponse.
const (
	fieldTrace   = 1
	fieldStatus  = 3
	fieldMessage = 4
)

// unnamedGap stands for missing data that the server does not describe.
const unnamedGap = "data that the server does not name"

// Lookup reads a trace as OTLP. It reads a trace that is too large for one response in parts.
func (c *Client) Lookup(ctx context.Context, id trace.ID) (Lookup, error) {
	found, err := c.lookup(ctx, id, url.Values{})
	if err != nil || !found.cut || c.cfg.OneResponse {
		return found, err
	}
	return c.lookUpShares(ctx, id)
}

const (
	// sharesPerCut is the number of shares into which a share that is too large is divided.
	sharesPerCut = 4
	// maxShares ends the division for a span that exceeds the limit alone, and maxLookups for a server that ignores it.
	maxShares, maxLookups = 1 << 20, 1 << 13
)

// lookUpShares reads a trace in ever smaller shares, until the server cuts none of them.
func (c *Client) lookUpShares(ctx context.Context, id trace.ID) (Lookup, error) {
	var spans trace.Builder
	var missing []string
	var queue []trace.Share
	divide := func(s trace.Share) {
		for i := range uint32(sharesPerCut) {
			queue = append(queue, trace.Share{Index: s.Index + i*s.Of, Of: sharesPerCut * s.Of})
		}
	}
	divide(trace.Share{Of: 1})
	for i := 0; i < len(queue); i++ {
		found, err := c.lookup(ctx, id, url.Values{"part": {queue[i].String()}})
		if err != nil {
			return Lookup{}, err
		}
		if found.cut && queue[i].Of < maxShares && len(queue) < maxLookups {
			divide(queue[i])
			continue
		}
		if err := spans.AddAll(found.OTLP); err != nil {
			return Lookup{}, c.unexpected("a trace", err)
		}
		if found.Missing != "" && !slices.Contains(missing, found.Missing) {
			missing = append(missing, found.Missing)
		}
	}
	return Lookup{OTLP: spans.Append(nil), Missing: strings.Join(missing, "; ")}, nil
}

// ReadOTLP is [Client.Lookup] with parameters and a single response, for package explore.
func (c *Client) ReadOTLP(ctx context.Context, id trace.ID, params url.Values) (otlp []byte, missing string, _ error) {
	found, err := c.lookup(ctx, id, params)
	return found.OTLP, found.Missing, err
}

// lookup reads the spans of a trace that the parameters select.
func (c *Client) lookup(ctx context.Context, id trace.ID, params url.Values) (Lookup, error) {
	params.Set("span_pruning", "false") // Tempo can be configured to prune by default
	resp, err := c.Do(ctx, Request{Path: "/api/v2/traces/" + id.String(), Query: params, Accept: typeProtobuf})
	if err != nil {
		return Lookup{}, err
	}
	if got := resp.Header.Get("Content-Type"); !strings.Contains(got, "protobuf") {
		return Lookup{}, c.unexpected("a trace", fmt.Errorf("its type is %q", got))
	}
	spans := field(resp.Body, fieldTrace)
	if spans.err != nil {
		return Lookup{}, c.unexpected("a trace", spans.err)
	}
	found := Lookup{OTLP: spans.bytes, Missing: warning(resp.Header), cut: resp.Header.Get("X-Trace-Cut") != ""}
	if field(resp.Body, fieldStatus).number != 0 {
		found.Missing = cmp.Or(tracetree.Line(string(field(resp.Body, fieldMessage).bytes)), unnamedGap)
	}
	return found, nil
}

// Get reads a trace as a tree. A trace without spans is an error.
func (c *Client) Get(ctx context.Context, id trace.ID) (*tracetree.Trace, error) {
	found, err := c.Lookup(ctx, id)
	if err != nil {
		return nil, err
	}
	t, err := tracetree.New(id, found.OTLP)
	switch {
	case err != nil:
		return nil, c.unexpected("a trace", err)
	case len(t.Spans) == 0 && found.Missing != "":
		return nil, model.Fail(model.CodeNoView, "trace "+t.ID, "", "no span found in a partial result; missing: %s", found.Missing)
	case len(t.Spans) == 0:
		return nil, &model.Error{Code: model.CodeNotFound, Op: "trace " + t.ID, Err: errors.New("not found"),
			Hint: "check the tenant; traces are removed after their retention"}
	}
	t.Partial, t.Missing = found.Missing != "", found.Missing
	return t, nil
}

// warning returns the text with which tempod marks a partial result; "" if there is none.
func warning(h http.Header) string {
	text := strings.TrimPrefix(h.Get("Warning"), "199 - ")
	if unquoted, err := strconv.Unquote(text); err == nil {
		text = cmp.Or(unquoted, unnamedGap)
	}
	return tracetree.Line(text)
}

// fieldValue is a field of a protobuf message. It is zero if the field is absent.
type fieldValue struct {
	bytes  []byte
	number uint64
	err    error // the message is malformed
}

// field returns the last value of a field.
func field(message []byte, want protowire.Number) (v fieldValue) {
	for len(message) > 0 {
		num, typ, n := protowire.ConsumeField(message)
		if n < 0 {
			return fieldValue{err: protowire.ParseError(n)}
		}
		_, _, tag := protowire.ConsumeTag(message)
		switch {
		case num == want && typ == protowire.BytesType:
			v.bytes, _ = protowire.ConsumeBytes(message[tag:])
		case num == want && typ == protowire.VarintType:
			v.number, _ = protowire.ConsumeVarint(message[tag:])
		}
		message = message[n:]
	}
	return v
}
