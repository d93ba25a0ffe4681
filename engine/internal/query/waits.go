package query

import "time"

// MaxWait bounds the extra time for which replicas of an earlier release keep the spans of a small tenant out of
// blocks. Query-frontends rely on it during an upgrade, so it must not change.
const MaxWait = 25 * time.Minute

// Waits tells a replica whether the recent blocks of a request reach back far enough for spans that have waited.
// Otherwise a block that another job counts may have copies of them. The values are sent between nodes.
type Waits uint32

const (
	// WaitsUnknown comes from a query-frontend, or through a querier, of a release from before the waits.
	WaitsUnknown Waits = 0
	// WaitsUncovered says that the query-frontend divides the request again if a replica reports such spans.
	WaitsUncovered Waits = 1
	// WaitsCovered says that the recent blocks reach back [MaxWait] further than usual.
	WaitsCovered Waits = 2
)
