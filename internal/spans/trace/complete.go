package trace

// AppendComplete appends OTLP bytes (TracesData) to dst and adds, empty, the
// messages that a sender may leave out: resources, scopes, statuses and the
// values of attributes. Clients with generated Go types use them without looking.
// The error is a [*MalformedError].
func AppendComplete(dst, otlp []byte) ([]byte, error) {
	out, bad := appendComplete(dst, otlp, msgTracesData, 0)
	if bad != nil {
		return dst, bad
	}
	return out, nil
}

// appendComplete copies one message. depth is the number of AnyValues around it.
func appendComplete(dst, b []byte, m msgID, depth int) ([]byte, *MalformedError) {
	if m == msgAnyValue {
		if depth++; depth > MaxDepth {
			return nil, &MalformedError{Problem: problemDepth}
		}
	}
	present := uint64(0) // bit set of field numbers
	var f field
	for i := 0; i < len(b); {
		next, bad := f.next(b, i)
		if bad != nil {
			return nil, bad
		}
		i = next
		info := lookup(m, f.num())
		if info == nil || info.typ != typeMessage || f.b == nil || info.sub == msgKeyValue && plainAttr(f.b) {
			dst = append(dst, b[f.start:f.end]...)
			continue
		}
		present |= 1 << info.num
		dst = appendTag(dst, info.num, wireBytes)
		body := len(dst)
		if dst, bad = appendComplete(dst, f.b, info.sub, depth); bad != nil {
			return nil, bad.within(info.name, f.from)
		}
		dst = closeMessage(dst, body)
	}
	for i := range schema[m] {
		info := &schema[m][i]
		if info.typ == typeMessage && !info.repeated && !info.oneof && present&(1<<info.num) == 0 {
			dst = appendBytes(dst, info.num, nil)
		}
	}
	return dst, nil
}
