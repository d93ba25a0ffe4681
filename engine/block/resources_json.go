package block

import (
	"encoding/binary"
	"encoding/json"
	"hash/maphash"
	"strconv"

	"github.com/ringctl/ringctl/engine/trace"
)

var keySeed = maphash.MakeSeed()

// attrsJSON returns the attributes as a JSON object for other tools to read. The
// raw column holds the exact message. The result is valid until the next call.
//
// Short-lived processes have a resource for each request, so plain text and integers do without package json.
func (t *tables) attrsJSON(attrs []trace.Attr) []byte {
	const most = 512 // keys with the same hash are compared with all earlier ones
	if len(attrs) > most {
		return marshalAttrs(attrs)
	}
	b := append(t.json[:0], '{')
	var seen [1 << 10]bool // by the hash of a key
	for i := range attrs {
		similar := &seen[maphash.Bytes(keySeed, attrs[i].Key)%uint64(len(seen))]
		if *similar && hasKey(attrs[:i], attrs[i].Key) {
			continue
		}
		*similar = true
		if i > 0 {
			b = append(b, ',')
		}
		b = appendMember(b, attrs[i:i+1])
	}
	t.json = append(b, '}')
	return t.json
}

// appendMember appends the key and the value of the one attribute in a list.
func appendMember(b []byte, one []trace.Attr) []byte {
	key, v := one[0].Key, &one[0].Value
	isText := v.Kind == trace.KindString && isVerbatim(v.Bytes)
	if isVerbatim(key) && (isText || v.Kind == trace.KindInt) {
		b = append(append(append(b, '"'), key...), '"', ':')
		if isText {
			return append(append(append(b, '"'), v.Bytes...), '"')
		}
		return strconv.AppendInt(b, v.Int, 10)
	}
	object := marshalAttrs(one)
	return append(b, object[1:len(object)-1]...)
}

// isVerbatim reports whether a text is ASCII that JSON does not escape.
func isVerbatim(text []byte) bool {
	const ones = 0x0101010101010101
	for ; len(text) >= 8; text = text[8:] {
		// Each term sets the highest bit of some byte if one is too low, a quote, a backslash or too high.
		w := binary.LittleEndian.Uint64(text)
		if ((w-' '*ones)|((w^'"'*ones)-ones)|((w^'\\'*ones)-ones)|(w+ones)|w)&(0x80*ones) != 0 {
			return false
		}
	}
	for _, c := range text {
		if c-' ' > '~'-' ' || c == '"' || c == '\\' {
			return false
		}
	}
	return true
}

func marshalAttrs(attrs []trace.Attr) []byte {
	b, _ := json.Marshal(trace.PlainAttrs(attrs)) // plain values cannot fail
	return b
}
