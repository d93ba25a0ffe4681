package traceadmin

import (
	"cmp"
	"math"
	"net/http"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/blocksize"
)

// size ranks the content of a tenant's blocks.
func (a *API) size(r *http.Request, c caller) (any, error) {
	const maxSeconds, maxLimit = math.MaxInt64 / int64(time.Second), 10_000
	var failure error
	number := func(name, fallback string, low, high int64) int64 {
		n, err := strconv.ParseInt(cmp.Or(r.URL.Query().Get(name), fallback), 10, 64)
		if err != nil || n < low || n > high {
			failure = invalid("%s must be a number from %d to %d", name, low, high)
		}
		return n
	}
	req := blocksize.Request{Tenant: c.tenant, Limit: int(number("limit", "10", 1, maxLimit)),
		Start: number("start", "0", 0, maxSeconds) * int64(time.Second),
		End:   number("end", "0", 0, maxSeconds) * int64(time.Second)}
	if failure != nil {
		return nil, failure
	}
	if req.End != 0 && req.End < req.Start {
		return nil, invalid("end must be after start")
	}
	size, err := a.Size(r.Context(), req)
	return size, unavailable(err)
}
