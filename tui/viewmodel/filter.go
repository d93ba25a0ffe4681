package viewmodel

import "strings"

// Filter is a parsed search. All its words must match, in any field or in a named
// one. The zero value matches everything.
//
//	zone-a            in any field, ignoring case
//	!ACTIVE           in no field
//	zone:a state:leav in the named field
type Filter struct {
	text  string
	terms []term
}

type term struct {
	field, want string
	not         bool
}

// ParseFilter parses a filter. Every text is valid.
func ParseFilter(text string) Filter {
	f := Filter{text: strings.TrimSpace(text)}
	for _, word := range strings.Fields(strings.ToLower(text)) {
		var t term
		t.want, t.not = strings.CutPrefix(word, "!")
		if field, want, ok := strings.Cut(t.want, ":"); ok && fieldNames[field] {
			t.field, t.want = field, want
		}
		if t.want != "" {
			f.terms = append(f.terms, t)
		}
	}
	return f
}

// fieldNames are the fields that a term can name. Other text before a colon, as in
// addresses, is part of the word.
var fieldNames = map[string]bool{"id": true, "zone": true, "state": true, "health": true, "addr": true, "rule": true, "kind": true, "ring": true, "owner": true}

// String returns the filter as typed.
func (f Filter) String() string { return f.text }

// Empty reports whether the filter matches everything.
func (f Filter) Empty() bool { return len(f.terms) == 0 }

// Field is a searchable property of a row.
type Field struct{ Name, Value string }

// Match reports whether a row with these fields matches.
func (f Filter) Match(fields ...Field) bool {
	for _, t := range f.terms {
		if t.found(fields) == t.not {
			return false
		}
	}
	return true
}

func (t term) found(fields []Field) bool {
	for _, f := range fields {
		if (t.field == "" || t.field == f.Name) && containsFold(f.Value, t.want) {
			return true
		}
	}
	return false
}

// containsFold is strings.Contains, ignoring the case of ASCII letters.
func containsFold(s, want string) bool {
	for i := 0; i+len(want) <= len(s); i++ {
		differs := s[i]|want[0] < 0x80 && s[i]|0x20 != want[0]|0x20 // in the first letter, which is cheap to see
		if !differs && strings.EqualFold(s[i:i+len(want)], want) {
			return true
		}
	}
	return false
}
