package processor

import (
	"bytes"
	"regexp"
)

// variablePart matches the parts of a span name that may be data: UUIDs, and words with a digit.
var variablePart = regexp.MustCompile(`[[:xdigit:]]{8}(?:-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}|[\pL\d]*\d[\pL\d]*`)

const (
	placeholder = "<_>"
	// maxPatterns bounds the memory of a tenant; beyond it, the patterns are learned again.
	maxPatterns = 10_000
	// maxPatternName is the length of the longest name that gets a pattern.
	maxPatternName = 1024
)

// namePatterns learns which parts of span names vary. The key is a name without its variable parts. The value has those
// parts of the first such name, and nil for each in which a later name has differed.
//
// So "GET /v1/users/7" stays as it is until "GET /v1/users/8" comes. From then on both are "GET /v1/users/<_>".
type namePatterns map[string][][]byte

// of returns the pattern of a name. Without a map, that is the name.
func (p namePatterns) of(name []byte) []byte {
	if p == nil || len(name) > maxPatternName || !bytes.ContainsAny(name, "0123456789") {
		return name
	}
	parts := variablePart.FindAllIndex(name, -1)
	if len(parts) == 1 && parts[0][1]-parts[0][0] == len(name) { // a placeholder alone would tell nothing
		return name
	}
	key := string(replaceParts(name, parts, func(int) []byte { return []byte("0") })) // the rest has no digit
	known := p[key]
	if known == nil {
		if len(p) >= maxPatterns {
			clear(p)
		}
		for _, at := range parts {
			known = append(known, bytes.Clone(name[at[0]:at[1]]))
		}
		p[key] = known
	}
	return replaceParts(name, parts, func(i int) []byte {
		if !bytes.Equal(known[i], name[parts[i][0]:parts[i][1]]) {
			known[i] = nil
			return []byte(placeholder)
		}
		return known[i]
	})
}

// replaceParts returns a copy of a name in which some ranges are replaced.
func replaceParts(name []byte, parts [][]int, with func(i int) []byte) []byte {
	out, from := make([]byte, 0, len(name)), 0
	for i, at := range parts {
		out, from = append(append(out, name[from:at[0]]...), with(i)...), at[1]
	}
	return append(out, name[from:]...)
}
