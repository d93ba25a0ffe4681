package peer

import (
	"context"

	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
)

// ResultCache stores encoded results. It returns only undamaged values.
type ResultCache interface {
	Get(ctx context.Context, key string) (value []byte, ok bool)
	Put(key string, value []byte)
}

// CachedJobs runs jobs, and caches the complete results of those that read only blocks, which never change.
type CachedJobs struct {
	Client *Client
	Cache  ResultCache
	// Release separates the results of builds, which may evaluate a query differently.
	Release string
}

// RunJob is [Client.RunJob] with the cache.
func (c CachedJobs) RunJob(ctx context.Context, addr string, job *query.Job) (*query.Response, error) {
	if job.Recent || job.TraceID != nil || len(job.Locate) > 0 {
		return c.Client.RunJob(ctx, addr, job)
	}
	request, err := proto.MarshalOptions{Deterministic: true}.Marshal(encodeJob(job))
	if err != nil {
		return nil, err
	}
	key := "job " + c.Release + " " + string(request)
	if result, ok := c.Cache.Get(ctx, key); ok {
		if response, err := decodeResponse(ctx, &job.Request, &peerpb.QueryResponse{Result: result}); err == nil {
			return response, nil
		}
	}
	response, err := c.Client.RunJob(ctx, addr, job)
	if err != nil || len(response.Gaps()) > 0 {
		return response, err
	}
	memory := budget.FromContext(ctx).Part()
	defer memory.Release()
	if encoded, err := encodeResponse(response, memory); err == nil {
		c.Cache.Put(key, encoded.GetResult())
	}
	return response, nil
}
