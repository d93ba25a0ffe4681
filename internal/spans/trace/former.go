package trace

// tagLibrarySpans is instrumentation_library_spans of ResourceSpans in OTLP 0.15 to 0.18. It has the fields of
// scope_spans.
const tagLibrarySpans = 1000<<3 | wireBytes

// Upgraded returns the export with its instrumentation_library_spans as scope_spans, nil if it has none.
func (b *Batch) Upgraded() (out []byte) {
	if !b.former {
		return nil
	}
	eachRaw(b.raw, 1, func(resource []byte, _ *MalformedError) bool { // Reset has checked the fields
		out = appendTag(out, 1, wireBytes)
		body := len(out)
		var f field
		for i := 0; i < len(resource); i = f.end {
			if _, bad := f.next(resource, i); bad != nil {
				break
			}
			if f.tag == tagLibrarySpans {
				out = appendBytes(out, 2, f.b)
			} else {
				out = append(out, resource[f.start:f.end]...)
			}
		}
		out = closeMessage(out, body)
		return true
	})
	return out
}
