package catalog

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// recentRange is the range of creation times that share a prefix of their block ids, 7 hexadecimal digits of Unix ms.
const recentRange = 1 << 20 * time.Millisecond

// ScanRecent lists only blocks that were created in about the last half hour, of the tenants that the last Scan found. It
// returns all blocks. Its cost does not grow with their number.
func (s *Scanner) ScanRecent(ctx context.Context, now time.Time) (map[string]*TenantBlocks, error) {
	prefixes := []string{recentPrefix(now.Add(-recentRange)), recentPrefix(now)}
	listing, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	tenants := slices.Collect(maps.Keys(s.known))
	s.listEach(listing, tenants, prefixes, func(t string, found map[block.ID]*record, err error) {
		if err != nil {
			fail(err)
			return
		}
		known := s.known[t]
		for id, r := range found {
			if old := known[id]; old != nil && old.unchanged(r) {
				r.meta, r.err = old.meta, old.err
			}
		}
		maps.DeleteFunc(known, func(id block.ID, _ *record) bool {
			return strings.HasPrefix(id, prefixes[0]) || strings.HasPrefix(id, prefixes[1])
		})
		maps.Copy(known, found)
	})
	if err := context.Cause(listing); err != nil {
		return nil, err
	}
	return s.all(ctx)
}

func recentPrefix(t time.Time) string { return fmt.Sprintf("%07x", t.UnixMilli()>>20) }
