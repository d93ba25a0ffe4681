package trace

// checked is the depth for the parts of a decoded value, which are not validated again. Otherwise a walk through nested
// maps would validate each once for every map around it.
const checked = -1

// form classifies a field by its first byte, so that it can be read without the schema. A span may have hundreds of
// events and links, whose few kinds of fields are visited several times on their way into a block.
type form uint8

const (
	formOther form = iota
	formAttr
	formText
	formID
	formTime
)

var forms = func() (forms [len(schema)][256]form) {
	byType := map[fieldType]form{typeString: formText, typeTraceID: formID, typeSpanID: formID, typeFixed64: formTime}
	for m, fields := range schema {
		for _, f := range fields {
			switch tag := f.num<<3 | f.typ.wire(); {
			case tag >= 0x80:
			case f.sub == msgKeyValue:
				forms[m][tag] = formAttr
			default:
				forms[m][tag] = byType[f.typ]
			}
		}
	}
	return forms
}()

// formAt returns the form and the end of the field at b[i:]. Unless it is a time, its payload starts at i+2. A field
// that is long or cut off has formOther.
func formAt(b []byte, i int, m msgID) (form, int) {
	f, end := forms[m][b[i]], i+9
	if f != formTime {
		if i+1 >= len(b) || b[i+1] >= 0x80 {
			return formOther, 0
		}
		end = i + 2 + int(b[i+1])
	}
	if end > len(b) {
		return formOther, 0
	}
	return f, end
}

// check validates message m and all nested messages. depth is the number of
// AnyValues around it. utf8ok is false when a string is not UTF-8.
func check(b []byte, m msgID, depth int) (utf8ok bool, bad *MalformedError) {
	return checkFields(b, m, depth, true)
}

// checkStructure is check for callers that accept any text. It skips strings, except short ones in arrays.
func checkStructure(b []byte, m msgID) *MalformedError {
	_, bad := checkFields(b, m, 0, false)
	return bad
}

// checkFields reads strings only while utf8ok is still true.
func checkFields(b []byte, m msgID, depth int, utf8ok bool) (bool, *MalformedError) {
	if depth < 0 {
		return utf8ok, nil
	}
	if m == msgAnyValue {
		if depth++; depth > MaxDepth {
			return false, &MalformedError{Problem: problemDepth}
		}
	}
	attrs, first := 0, 0
	if m == msgArrayValue && depth < MaxDepth {
		first = skipScalars(b)
	}
	var f field
	var a Attr
	for i := first; i < len(b); {
		switch form, end := formAt(b, i, m); form {
		case formAttr:
			if attrs >= MaxAttributes || depth >= MaxDepth || !plainAttr(b[i+2:end]) {
				break
			}
			if utf8ok && !ascii(b[i:end]) {
				utf8ok = readAttr(b[i+2:end], &a, 1) == nil && valid(a.Key) && valid(a.Value.Bytes)
			}
			i, attrs = end, attrs+1
			continue
		case formText:
			i, utf8ok = end, utf8ok && valid(b[i+2:end])
			continue
		case formID, formTime:
			i = end
			continue
		case formOther:
		}
		next, bad := f.next(b, i)
		if bad != nil {
			if info := lookup(m, f.num()); info != nil {
				bad = bad.within(info.name, 0)
			}
			return false, bad
		}
		i = next
		info := lookup(m, f.num())
		if info == nil || f.b == nil {
			continue
		}
		if info.typ != typeMessage {
			utf8ok = utf8ok && (info.typ != typeString || valid(f.b))
			continue
		}
		if info.sub == msgKeyValue && m != msgKeyValueList {
			if attrs++; attrs > MaxAttributes {
				return false, &MalformedError{Offset: f.start, Path: info.name, Problem: problemCount}
			}
		}
		if utf8ok, bad = checkFields(f.b, info.sub, depth, utf8ok); bad != nil {
			return false, bad.within(info.name, f.from)
		}
	}
	return utf8ok, nil
}
