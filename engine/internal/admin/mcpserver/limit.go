package mcpserver

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
)

const (
	// maxResultBytes limits the text of every tool. Dense JSON of this size has about 20,000 tokens, which common
	// assistants still accept from a tool.
	maxResultBytes = 50_000
	// maxStringBytes limits the strings of a JSON result that is too large.
	maxStringBytes = 1000
)

var (
	// listKeys name the fields whose last elements can be left out, and the object around those of a trace. All other
	// values, such as a span or a series, stay whole.
	listKeys   = []string{"traces", "series", "trace", "resourceSpans", "scopeSpans", "spans", "scopes", "tags", "tagValues"}
	jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
)

// limited returns the start of a result that is too large, and says so. advice is the way to a smaller one. JSON stays
// valid, and has the status PARTIAL.
func limited(text, advice string) string {
	if len(text) <= maxResultBytes {
		return text
	}
	note := strings.TrimSpace(fmt.Sprintf("The result has %d bytes, and the limit is %d: its end is left out, and long "+
		"values are shortened. %s", len(text), maxResultBytes, advice))
	var fields map[string]json.RawMessage
	if json.Unmarshal(jsonString.ReplaceAllFunc([]byte(text), shortenedString), &fields) == nil && fields != nil {
		var earlier string
		_ = json.Unmarshal(fields["message"], &earlier) // most results have none
		fields["status"], fields["message"] = encode("PARTIAL"), encode(strings.TrimSpace(note+" "+earlier))
		if start := startOf(encode(fields), maxResultBytes); start != nil {
			return string(start)
		}
	}
	note = "\n\nPARTIAL: " + note
	return strings.ToValidUTF8(text[:maxResultBytes-len(note)], "") + note
}

func shortenedString(quoted []byte) []byte {
	var text string
	if len(quoted) <= maxStringBytes || json.Unmarshal(quoted, &text) != nil {
		return quoted
	}
	return encode(shortened(text, maxStringBytes))
}

func shortened(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "") + "… (shortened)"
}

// startOf returns as much of a JSON value as fits into room bytes; nil if it cannot be made small enough.
func startOf(value json.RawMessage, room int) json.RawMessage {
	if len(value) <= room {
		return value
	}
	var elements []json.RawMessage
	if room >= len("[]") && json.Unmarshal(value, &elements) == nil {
		kept := []json.RawMessage{}
		room -= len("[]")
		for _, whole := range elements {
			part := startOf(whole, room)
			if part != nil {
				kept, room = append(kept, part), room-len(part)-len(",")
			}
			if len(part) < len(whole) {
				break
			}
		}
		return encode(kept)
	}
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(value, &fields) // other values have no lists
	for _, key := range listKeys {
		if list, ok := fields[key]; ok {
			fields[key] = startOf(list, room-len(value)+len(list))
			if fields[key] != nil {
				return encode(fields)
			}
		}
	}
	return nil
}

// encode returns compact JSON. It escapes no HTML, so that parts of a result keep their lengths.
func encode(value any) json.RawMessage {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	_ = e.Encode(value) // strings and valid JSON always encode
	return bytes.TrimSpace(b.Bytes())
}
