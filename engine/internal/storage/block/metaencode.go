package block

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
)

const (
	// MaxMeta is the largest meta.json that is written. Every process parses it to list the block.
	MaxMeta = 16 << 20
	// MaxStoredMeta is the largest meta.json that is read. Earlier releases limited the keys to 8 MiB before escaping
	// them, which takes up to six times the space, and so wrote blocks that they could not open.
	MaxStoredMeta = 64 << 20
)

// Encode returns the content of meta.json, of at most MaxMeta bytes. If the keys do not fit, it leaves out the longest
// and marks the list as incomplete. That costs time in queries, whereas a larger file would make the block unreadable.
func (m *Meta) Encode() ([]byte, error) {
	for longest := columnar.LongKey; ; longest /= 2 {
		var text bytes.Buffer
		e := json.NewEncoder(&text)
		e.SetEscapeHTML(false)
		if err := e.Encode(m); err != nil {
			return nil, fmt.Errorf("encode %s: %w", MetaName, err)
		}
		b := append(checksum.AddToJSON(bytes.TrimSpace(text.Bytes())), '\n')
		switch {
		case len(b) <= MaxMeta:
			return b, nil
		case len(m.Fields) == 0:
			return nil, fmt.Errorf("encode %s: it has %d bytes, and readers accept %d", MetaName, len(b), MaxMeta)
		}
		m = m.withKeysUpTo(longest)
	}
}

// withKeysUpTo returns a copy that lists only the keys of up to a length, or none for 0.
func (m *Meta) withKeysUpTo(longest int) *Meta {
	short := *m
	short.Fields = slices.DeleteFunc(slices.Clone(m.Fields), func(f Field) bool {
		return longest == 0 || len(f.Key) > longest
	})
	short.FieldsTruncated, short.OtherFieldsTruncated = true, true
	// Longer keys count as having an ID, so dropping only those keeps the promise for the others.
	short.PlainKeysListed = longest >= columnar.LongKey && (m.PlainKeysListed || !m.FieldsTruncated)
	short.ColumnKeysListed = false
	return &short
}
