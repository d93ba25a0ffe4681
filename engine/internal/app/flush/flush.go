package assembly

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/admin/traceadmin"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// flusher gets recent spans into the bucket for a backup. Its callers are nodes, which may read all spans anyway.
type flusher struct {
	peerpb.UnimplementedFlusherServer
	e     *Engine
	rings *replicaRings // nil if this process does not follow them
}

// serveFlush serves the flush of this process, and that of the cluster if it knows the replicas.
func (e *Engine) serveFlush(nodes grpc.ServiceRegistrar) (err error) {
	f := &flusher{e: e}
	if slices.ContainsFunc([]string{config.TargetFrontend, config.TargetQuerier, config.TargetDistributor}, e.cfg.Has) {
		f.rings, err = e.rings.watchReplicas()
		e.takeRingServices()
	}
	peerpb.RegisterFlusherServer(nodes, f)
	return err
}

// Flush implements peerpb.FlusherServer.
func (f *flusher) Flush(ctx context.Context, req *peerpb.FlushRequest) (*peerpb.FlushResponse, error) {
	response := &peerpb.FlushResponse{Instance: f.e.cfg.Instance.ID}
	if !req.GetCluster() {
		return response, f.flushStores(ctx)
	}
	if f.rings == nil {
		return nil, status.Errorf(codes.FailedPrecondition,
			"target %s does not know the replicas; name a query-frontend, querier or distributor", f.e.cfg.Target)
	}
	response.ClusterIds, _ = bucket.EnsureClusterID(ctx, f.e.bucket, time.Now()) // a full disk must not prevent a backup
	ctx, cancel := context.WithTimeout(ctx, time.Duration(req.GetWaitMillis())*time.Millisecond)
	defer cancel()
	response.Missing = f.flushCluster(ctx)
	return response, nil
}

func (f *flusher) flushStores(ctx context.Context) (err error) {
	for _, r := range f.e.replicas {
		err = errors.Join(err, r.Store().Flush(ctx))
	}
	return err
}

// flushCluster returns what may not be in the bucket. An acknowledged span is in the span log, on a replica that was
// in a ring before this call, or on an absent disk. So nothing is missing if all of them have uploaded all they had.
func (f *flusher) flushCluster(ctx context.Context) (missing []string) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	run := func(what string, flush func() error) {
		wg.Go(func() {
			if err := flush(); err != nil {
				mu.Lock()
				defer mu.Unlock()
				missing = append(missing, what+": "+status.Convert(err).Message())
			}
		})
	}
	run("recent spans, because "+f.e.cfg.Instance.ID+" may not know all replicas", f.e.ready.err)
	processes := map[[2]string]traceadmin.Replica{}
	for _, r := range (ringReplicas{rings: f.rings}).All() {
		processes[[2]string{r.ID, r.Addr}] = r
	}
	if len(processes) == 0 {
		run("recent spans", func() error { return errors.New("the rings have no replicas") })
	}
	for _, r := range processes {
		run("recent spans that only "+r.ID+" has", func() error { return f.flushProcess(ctx, r) })
	}
	for _, a := range f.e.absentReplicas() {
		if a.Needed && !a.InRing && !a.InKafka && a.State != ringapi.HolderUploaded {
			run("recent spans that only "+a.Name+" has", func() error {
				return errors.New("it is absent, with spans " + ringapi.HolderExtent(a.Holder))
			})
		}
	}
	if f.e.spans != nil {
		run("recent spans in Kafka", func() error { return f.awaitBuilders(ctx, f.rings.partitions.Ring()) })
	}
	wg.Wait()
	slices.Sort(missing)
	return missing
}

func (f *flusher) flushProcess(ctx context.Context, r traceadmin.Replica) error {
	switch {
	case r.Addr == "":
		return errors.New("it owns a partition, but has left its ring")
	case r.ID == f.e.cfg.Instance.ID:
		return f.flushStores(ctx)
	}
	response, err := f.e.peers.Flush(ctx, r.Addr, &peerpb.FlushRequest{})
	switch {
	case status.Code(err) == codes.Unimplemented:
		return errors.New("it runs an earlier release, which cannot upload them on request")
	case err == nil && response.GetInstance() != r.ID:
		return fmt.Errorf("its address leads to %s", response.GetInstance())
	}
	return err
}

// builderPoll is the time between two reads of the progress of block-builders.
const builderPoll = 250 * time.Millisecond

// awaitBuilders ends the open section of each partition, and waits until the block-builders have passed it.
func (f *flusher) awaitBuilders(ctx context.Context, known *partition.Ring) error {
	spans := f.e.spans
	first, err := spans.Status(ctx)
	if err != nil {
		return err
	}
	var unreached []int32
	for _, p := range known.Partitions() {
		if _, ok := first[p.ID]; !ok {
			unreached = append(unreached, p.ID)
		}
	}
	ends := map[int32]int64{}
	for id, s := range first {
		if s.Next() < s.End {
			ends[id] = s.End
			_ = spans.CloseSection(ctx, id, tenant.Default) // without permission to write, the section ends with its time
		}
	}
	for len(ends) > 0 {
		if clock.Sleep(ctx, builderPoll) != nil {
			return fmt.Errorf("no block-builder has finished the partitions %v in time", slices.Sorted(maps.Keys(ends)))
		}
		now, _ := spans.Status(ctx) // the next poll tries again
		maps.DeleteFunc(ends, func(id int32, end int64) bool {
			built, _ := now[id].Built.Next()
			return built >= end
		})
	}
	if len(unreached) > 0 {
		return fmt.Errorf("no broker serves the partitions %v", unreached)
	}
	return nil
}
