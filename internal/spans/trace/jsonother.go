package trace

import "bytes"

// Skipped counts the spans of a message that could not be converted to OTLP protobuf.
type Skipped struct {
	Spans int
	First error // the reason for the first of them
}

// Add counts spans with their reason.
func (s *Skipped) Add(spans int, why error) {
	if s.Spans += spans; s.First == nil {
		s.First = why
	}
}

// FromJSONSkipping is [FromJSON] for exports in which one span must not cost the others. It skips and counts spans
// with an invalid value, and those below an unknown key. Invalid UTF-8 becomes replacement characters.
func FromJSONSkipping(dst, src []byte) ([]byte, Skipped, error) {
	r := jsonReader{src: src, out: dst, skipped: new(Skipped)}
	out, err := r.export()
	return out, *r.skipped, err
}

// spanOrSkip reads a span. It fails only if that is not JSON.
func (r *jsonReader) spanOrSkip(info *fieldInfo, depth int) *JSONError {
	pos, size := r.pos, len(r.out)
	bad := r.one(info, depth, 0)
	if bad == nil {
		return nil
	}
	if r.pos, r.out = pos, r.out[:size]; r.skip(depth) != nil {
		return bad
	}
	r.skipped.Add(1, bad.within("spans"))
	return nil
}

// formerKeys holds the field numbers of keys that Tempo, Grafana and OTLP before 0.15 use.
var formerKeys = map[msgID]map[string]int{
	msgTracesData:    {"batches": 1},
	msgResourceSpans: {"instrumentationLibrarySpans": 2, "instrumentation_library_spans": 2},
	msgScopeSpans:    {"instrumentationLibrary": 1, "instrumentation_library": 1},
}

// otherKey reads the value of a key that message m does not have in today's OTLP.
func (r *jsonReader) otherKey(m msgID, key []byte, depth int) *JSONError {
	former, holdsSpans := formerKeys[m]
	if !holdsSpans || r.space() == 'n' { // null
		return r.skip(depth)
	}
	name, from := string(key), r.pos
	var bad *JSONError
	switch {
	case former[name] != 0:
		bad = r.field(lookup(m, former[name]), depth, 0)
	case m == msgTracesData && name == "trace" && r.space() == '{': // Tempo's API v2
		bad = r.message(m, depth, 0)
	default:
		if bad = r.skip(depth); bad == nil && r.skipped != nil {
			r.countUnread(name, from)
		}
		return bad
	}
	if bad != nil {
		return bad.within(name)
	}
	return nil
}

// countUnread counts what looks like spans in the value that was skipped.
func (r *jsonReader) countUnread(key string, from int) {
	for _, id := range []string{`"spanId"`, `"span_id"`, `"spanID"`, `"SpanId"`, `"SpanID"`, `"traceId"`} {
		if n := bytes.Count(r.src[from:r.pos], []byte(id)); n > 0 {
			r.skipped.Add(n, &JSONError{Offset: from, Path: clip(key), Problem: "unknown key; spans belong in resourceSpans[].scopeSpans[].spans"})
			return
		}
	}
}

// shortLinkID appends the value of a field if it is an ID of a link without its leading zeros, as Grafana saves it.
// Otherwise it reads nothing.
func (r *jsonReader) shortLinkID(info *fieldInfo) bool {
	const traceID = 1
	const spanID = 2
	size := len(ID{})
	switch {
	case r.skipped == nil:
		return false
	case info == lookup(msgLink, spanID):
		size = len(SpanID{})
	case info != lookup(msgLink, traceID):
		return false
	}
	from := r.pos
	if digits, bad := r.stringValue(); bad == nil && len(digits) < 2*size {
		if id, err := ParseID(string(digits)); err == nil {
			r.out = appendBytes(r.out, info.num, id[len(id)-size:])
			return true
		}
	}
	r.pos = from
	return false
}

// notUTF8 repairs or refuses a string. Senders produce such strings when they cut a value in the middle of a character.
func (r *jsonReader) notUTF8(s []byte) ([]byte, *JSONError) {
	if r.skipped == nil {
		return nil, r.problem("string is not UTF-8")
	}
	return bytes.ToValidUTF8(s, []byte("\uFFFD")), nil
}
