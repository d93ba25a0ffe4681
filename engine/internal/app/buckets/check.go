package assembly

import (
	"context"
	"errors"
	"fmt"

	"github.com/ringctl/ringctl/engine/internal/app/witness"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// bucketCheck is the part of a query-frontend's check that reads from the bucket. Requests to a bucket cost money, so
// it reads only while there is a reason for doubt: a query has failed, the block list cannot be read, or its own last
// read has failed. Calls must not overlap.
type bucketCheck struct {
	e             *Engine
	failedQueries uint64 // at the last call
	hasFailed     bool
}

func (c *bucketCheck) run(ctx context.Context) witness.Result {
	e := c.e
	failedQueries := e.frontend.FailedQueries()
	if e.catalog == nil || (failedQueries == c.failedQueries && !c.hasFailed && !e.catalog.PollFails()) {
		return witness.Result{}
	}
	err := c.readAnyBlock(ctx)
	c.failedQueries, c.hasFailed = failedQueries, err != nil
	// Other processes may have had no reason for doubt yet, so their checks do not show that this one fails alone.
	return witness.Result{Err: err, Public: "the bucket cannot be read", Shared: true}
}

// readAnyBlock reads one byte. Without any block, no query needs the bucket.
func (c *bucketCheck) readAnyBlock(ctx context.Context) error {
	for _, tenantID := range c.e.catalog.Tenants() {
		blocks := c.e.catalog.Blocks(tenantID)
		if len(blocks) == 0 {
			continue
		}
		name := block.Path(tenantID, blocks[0].ID) + block.MetaName
		if _, err := c.e.bucket.ReadAt(ctx, name, make([]byte, 1), 0); err != nil && !errors.Is(err, bucket.ErrNotFound) {
			return fmt.Errorf("read from the bucket: %w", err)
		}
		break
	}
	return nil
}
