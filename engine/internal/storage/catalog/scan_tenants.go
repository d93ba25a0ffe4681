package catalog

import (
	"context"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// ScanTenants is [Scanner.Scan] for several tenants, which it lists concurrently. A tenant without blocks is in
// neither result.
func (s *Scanner) ScanTenants(
	ctx context.Context, tenants []string,
) (held map[string]*TenantBlocks, failed map[string]error) {
	held, failed = map[string]*TenantBlocks{}, map[string]error{}
	if len(tenants) == 0 {
		return held, failed
	}
	s.listEach(ctx, tenants, []string{""}, func(t string, found map[block.ID]*record, err error) {
		if err != nil {
			failed[t] = err
			return
		}
		s.update(map[string]map[block.ID]*record{t: found}, t)
	})
	err := s.readNewOf(ctx, tenants)
	for _, t := range tenants {
		if err != nil {
			failed[t] = err
		} else if failed[t] == nil && s.known[t] != nil {
			forgetReplaced(s.known[t], time.Now())
			held[t] = tenantBlocks(t, s.known[t])
		}
	}
	return held, failed
}

// listEach lists the blocks of each tenant whose IDs have one of some prefixes. It sends the requests concurrently,
// because those of a thousand tenants would take a minute in a row, and calls listed for one tenant at a time.
func (s *Scanner) listEach(
	ctx context.Context, tenants, prefixes []string, listed func(t string, found map[block.ID]*record, err error),
) {
	var mu sync.Mutex
	concurrently(tenants, func(t string) {
		found, own := map[string]map[block.ID]*record{}, NewScanner(s.b)
		var err error
		for i := 0; i < len(prefixes) && err == nil; i++ {
			_, err = own.list(ctx, t+"/"+prefixes[i], found)
		}
		mu.Lock()
		defer mu.Unlock()
		listed(t, found[t], err)
	})
}
