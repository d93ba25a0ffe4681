package trace

// Resource is a decoded Resource message. Its slices alias the input.
type Resource struct {
	Attrs             []Attr
	DroppedAttributes uint32
	Unknown           []byte // entity references and fields not known here
}

// Scope is a decoded InstrumentationScope message. Its slices alias the input.
type Scope struct {
	Name, Version     []byte
	Attrs             []Attr
	DroppedAttributes uint32
	Unknown           []byte
}

// DecodeResource decodes a Resource message into r and reuses its slices. The error
// is a [*MalformedError].
func DecodeResource(raw []byte, r *Resource) error {
	*r = Resource{Attrs: r.Attrs[:0], Unknown: r.Unknown[:0]}
	bad := decodeFields(raw, 0, msgResource, &r.Attrs, func(f field) {
		switch f.tag {
		case 2 << 3:
			r.DroppedAttributes = uint32(f.v)
		default:
			r.Unknown = append(r.Unknown, raw[f.start:f.end]...)
		}
	})
	if bad != nil {
		return bad.within("resource", 0)
	}
	return nil
}

// DecodeScope decodes an InstrumentationScope message into s and reuses its slices.
// The error is a [*MalformedError].
func DecodeScope(raw []byte, s *Scope) error {
	*s = Scope{Attrs: s.Attrs[:0], Unknown: s.Unknown[:0]}
	bad := decodeFields(raw, 0, msgScope, &s.Attrs, func(f field) {
		switch f.tag {
		case 1<<3 | wireBytes:
			s.Name = f.b
		case 2<<3 | wireBytes:
			s.Version = f.b
		case 4 << 3:
			s.DroppedAttributes = uint32(f.v)
		default:
			s.Unknown = append(s.Unknown, raw[f.start:f.end]...)
		}
	})
	if bad != nil {
		return bad.within("scope", 0)
	}
	return nil
}

// AppendResource appends the Resource message of r, without a length.
func AppendResource(dst []byte, r *Resource) []byte {
	for i := range r.Attrs {
		dst = AppendAttr(dst, 1, &r.Attrs[i])
	}
	dst = appendVarint(dst, 2, uint64(r.DroppedAttributes))
	return append(dst, r.Unknown...)
}

// AppendScope appends the InstrumentationScope message of s, without a length.
func AppendScope(dst []byte, s *Scope) []byte {
	dst = appendText(dst, 1, s.Name)
	dst = appendText(dst, 2, s.Version)
	for i := range s.Attrs {
		dst = AppendAttr(dst, 3, &s.Attrs[i])
	}
	dst = appendVarint(dst, 4, uint64(s.DroppedAttributes))
	return append(dst, s.Unknown...)
}
