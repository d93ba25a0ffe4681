package block

import (
	"context"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
)

// Maps and bytes never get a column, so an overflow list may be megabytes of messages or bodies with a rare key here
// and there. The keys of such a list are small beside its values, and serve as a filter: plans and reads both look at
// them first, and then take only the pages with the key.

// minValuesPerKeys limits that further round trip to lists whose values take so many times the bytes of their keys.
const minValuesPerKeys = 16

// readsKeysFirst reports whether the keys of the overflow list serve as a filter.
func (s *segment) readsKeysFirst() bool {
	keys, values := s.chunk(ColOverflowKey), s.chunk(ColOverflowValue)
	return values.End-values.Start >= max(runGap, minValuesPerKeys*(keys.End-keys.Start)) && !s.isDecoded(ColOverflowKey)
}

// plansKeysFirst is readsKeysFirst for a loop, which may need all keys.
func (s *segment) plansKeysFirst(needs *readplan.Needs) bool {
	return !needs.Spans && !needs.Attributes && !needs.Overflow && !needs.Wide && s.readsKeysFirst()
}

// rowsWithKey returns those of some rows, nil for all, whose overflow list has a key.
func (s *segment) rowsWithKey(ctx context.Context, key string, within columnar.Bitmap) (columnar.Bitmap, error) {
	rows := columnar.NewBitmap(s.info.Rows)
	return rows, s.read(ctx, ColOverflowKey, within, func(r *rawColumn) error {
		keys, _ := r.column()
		keys.eachList(func(row uint32, from, to int) {
			for e := from; e < to && (within == nil || within.Has(row)); e++ {
				if string(text(keys, e)) == key {
					rows.Set(row)
				}
			}
		})
		return nil
	})
}

func rareKeyResult(key string) string { return "rows with " + key }

// rowsOfRareKey returns the read-only rows with a key, if their pages are at most half of the overflow list. It returns
// nil for a more frequent key, because several of those should share one pass over the list. It also returns nil if the
// keys cannot all be read; the read of the whole list then reports that.
func (s *segment) rowsOfRareKey(ctx context.Context, key string) columnar.Bitmap {
	if rows, ok := s.Recall(rareKeyResult(key)).(columnar.Bitmap); ok {
		return rows
	}
	rows, err := s.rowsWithKey(columnar.WithDamage(ctx, nil), key, nil)
	if err != nil {
		return nil
	}
	if c := s.chunk(ColOverflowValue); 2*sizeOf(s.chunkRanges(ColOverflowValue, rows, false)) > c.End-c.Start {
		rows = nil
	}
	s.Remember(rareKeyResult(key), rows, 8*int64(len(rows)))
	return rows
}

// rowsOfRareKeys returns the rows with any of some keys, or nil unless there are keys and all are rare.
func (s *segment) rowsOfRareKeys(ctx context.Context, keys []string) (all columnar.Bitmap) {
	for _, key := range keys {
		rows := s.rowsOfRareKey(ctx, key)
		if rows == nil {
			return nil
		}
		if all == nil {
			all = columnar.NewBitmap(s.info.Rows)
		}
		all.Or(rows)
	}
	return all
}

// needsKeys reports whether the cache lacks what rowsOfRareKeys needs.
func (s *segment) needsKeys(keys []string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { return s.Recall(rareKeyResult(key)) == nil })
}
