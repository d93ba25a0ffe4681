package columnar

import (
	"cmp"
	"slices"
	"unicode/utf8"
)

// Limits of [Info.Fields], each for the attributes of spans and for all others. More keys usually mean that values are
// part of the keys. Such attributes are stored and can be searched.
const (
	MaxFields     = 20000
	MaxFieldBytes = 4 << 20
)

// ListsAllKeys reports whether Fields is far enough from its limits to be complete. Only then is a key that it lacks
// known to be absent.
func (i *Info) ListsAllKeys() bool {
	if i.Truncated || len(i.Fields) >= MaxFields {
		return false
	}
	size := 0
	for k := range i.Fields {
		size += len(i.Fields[k].Key)
	}
	return size < MaxFieldBytes/2
}

// FieldsWith returns a list that includes the fields of a scope. promised says that it lacks none of their keys that is
// valid UTF-8.
func (i *Info) FieldsWith(scope Scope) (fields []Field, promised bool) {
	if scope != ScopeSpan && i.OtherFields != nil {
		return i.OtherFields, true
	}
	return i.Fields, i.ListsTableKeys
}

// LacksKey reports whether Fields shows that no attribute of a scope has a key.
func (i *Info) LacksKey(scope Scope, key string) bool {
	fields, promised := i.FieldsWith(scope)
	if !promised || !utf8.ValidString(key) {
		return false
	}
	if scope != ScopeSpan && i.OtherFields != nil { // compare() may ask for thousands of keys, in as many
		_, found := slices.BinarySearchFunc(fields, Field{Scope: scope, Key: key}, CompareKeys)
		return !found
	}
	return !slices.ContainsFunc(fields, func(f Field) bool { return f.Scope == scope && f.Key == key })
}

// CompareKeys orders fields by scope and key.
func CompareKeys(a, b Field) int {
	return cmp.Or(cmp.Compare(a.Scope, b.Scope), cmp.Compare(a.Key, b.Key))
}

// MayHaveNewKey reports whether a scope may have a key for which known returns false.
func (i *Info) MayHaveNewKey(scope Scope, known func(Scope, string) bool) bool {
	fields, promised := i.FieldsWith(scope)
	return !promised || slices.ContainsFunc(fields, func(f Field) bool { return f.Scope == scope && !known(scope, f.Key) })
}

// LongKey is the length beyond which a key is taken for data, such as a statement or a URL. Such a key gets no column,
// because the metadata repeats the name of a column for each row group, and every query reads that.
const LongKey = 256

// KeyHasID reports whether a key seems to contain an ID, as cart.item.8f31c207 does: it has 6 decimal digits, or
// 12 hexadecimal ones in a row, or is longer than LongKey. Blocks promise to list all other keys, so the rule is part
// of their format.
func KeyHasID[T string | []byte](key T) bool {
	const manyDigits, longRun = 6, 12
	if len(key) > LongKey {
		return true
	}
	digits, run := 0, 0
	for i := 0; i < len(key) && digits < manyDigits && run < longRun; i++ {
		switch c := key[i]; {
		case '0' <= c && c <= '9':
			digits, run = digits+1, run+1
		case 'a' <= c && c <= 'f', 'A' <= c && c <= 'F':
			run++
		default:
			run = 0
		}
	}
	return digits == manyDigits || run == longRun
}
