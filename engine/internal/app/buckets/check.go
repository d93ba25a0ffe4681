package buckets

import (
	"context"
	"errors"
	"fmt"

	"github.com/ringctl/ringctl/engine/internal/app/selfcheck"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// Check is the part of a query-frontend's check that reads from the bucket. Requests to a bucket cost money, so it
// reads only while there is a reason for doubt: a query has failed, the block list cannot be read, or its own last read
// has failed. Calls must not overlap.
type Check struct {
	Storage *Storage

	failedQueries uint64 // at the last call
	hasFailed     bool
}

// Run makes the check. failedQueries counts all queries that have failed in this process.
func (c *Check) Run(ctx context.Context, failedQueries uint64) selfcheck.Result {
	if failedQueries == c.failedQueries && !c.hasFailed && !c.Storage.Catalog.PollFails() {
		return selfcheck.Result{}
	}
	err := c.readAnyBlock(ctx)
	c.failedQueries, c.hasFailed = failedQueries, err != nil
	// Other processes may have had no reason for doubt yet, so their checks do not show that this one fails alone.
	return selfcheck.Result{Err: err, Public: "the bucket cannot be read", Shared: true}
}

// readAnyBlock reads one byte. Without any block, no query needs the bucket.
func (c *Check) readAnyBlock(ctx context.Context) error {
	for _, tenantID := range c.Storage.Catalog.Tenants() {
		blocks := c.Storage.Catalog.Blocks(tenantID)
		if len(blocks) == 0 {
			continue
		}
		name := block.Path(tenantID, blocks[0].ID) + block.MetaName
		_, err := c.Storage.Bucket.ReadAt(ctx, name, make([]byte, 1), 0)
		if err != nil && !errors.Is(err, bucket.ErrNotFound) {
			return fmt.Errorf("read from the bucket: %w", err)
		}
		break
	}
	return nil
}
