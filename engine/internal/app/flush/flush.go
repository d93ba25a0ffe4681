// Package flush gets the recent spans of a process, or of the whole cluster, into the bucket for a backup.
package flush

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/admin/traceadmin"
	"github.com/ringctl/ringctl/engine/internal/app/rings"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/cluster/spanlog"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// Server implements [peerpb.FlusherServer]. Its callers are nodes, which may read all spans anyway.
type Server struct {
	peerpb.UnimplementedFlusherServer
	Instance, Target string
	Local            interface{ Flush(context.Context) error } // the replicas of this process
	Cluster          *Cluster                                  // nil if this process does not know the replicas
}

// Cluster describes the places that may have spans outside the bucket.
type Cluster struct {
	// Ready returns an error while the process may not know all replicas.
	Ready    func() error
	Replicas *rings.Replicas
	// Absent returns the disks whose spans queries cannot read.
	Absent func() []ringapi.Absence
	Kafka  *spanlog.Client // nil without the Kafka write path
	Peers  Peers
	Bucket bucket.Bucket
}

// Peers calls other nodes.
type Peers interface {
	Flush(ctx context.Context, addr string, r *peerpb.FlushRequest) (*peerpb.FlushResponse, error)
}

// Flush implements peerpb.FlusherServer.
func (f *Server) Flush(ctx context.Context, req *peerpb.FlushRequest) (*peerpb.FlushResponse, error) {
	response := &peerpb.FlushResponse{Instance: f.Instance}
	if !req.GetCluster() {
		return response, f.Local.Flush(ctx)
	}
	if f.Cluster == nil {
		return nil, status.Errorf(codes.FailedPrecondition,
			"target %s does not know the replicas; name a query-frontend, querier or distributor", f.Target)
	}
	// A full disk must not prevent a backup, so the error is ignored.
	response.ClusterIds, _ = bucket.EnsureClusterID(ctx, f.Cluster.Bucket, time.Now())
	ctx, cancel := context.WithTimeout(ctx, time.Duration(req.GetWaitMillis())*time.Millisecond)
	defer cancel()
	response.Missing = f.flushCluster(ctx)
	return response, nil
}

// flushCluster returns what may not be in the bucket. An acknowledged span is in the span log, on a replica that was
// in a ring before this call, or on an absent disk. So nothing is missing if all of them have uploaded all they had.
func (f *Server) flushCluster(ctx context.Context) (missing []string) {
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
	run("recent spans, because "+f.Instance+" may not know all replicas", f.Cluster.Ready)
	processes := map[[2]string]traceadmin.Replica{}
	for _, r := range f.Cluster.Replicas.All() {
		processes[[2]string{r.ID, r.Addr}] = r
	}
	if len(processes) == 0 {
		run("recent spans", func() error { return errors.New("the rings have no replicas") })
	}
	for _, r := range processes {
		run("recent spans that only "+r.ID+" has", func() error { return f.flushProcess(ctx, r) })
	}
	for _, a := range f.Cluster.Absent() {
		if a.Needed && !a.InRing && !a.InKafka && a.State != ringapi.HolderUploaded {
			run("recent spans that only "+a.Name+" has", func() error {
				return errors.New("it is absent, with spans " + ringapi.HolderExtent(a.Holder))
			})
		}
	}
	if f.Cluster.Kafka != nil {
		run("recent spans in Kafka", func() error { return f.awaitBuilders(ctx, f.Cluster.Replicas.Partitions.Ring()) })
	}
	wg.Wait()
	slices.Sort(missing)
	return missing
}

func (f *Server) flushProcess(ctx context.Context, r traceadmin.Replica) error {
	switch {
	case r.Addr == "":
		return errors.New("it owns a partition, but has left its ring")
	case r.ID == f.Instance:
		return f.Local.Flush(ctx)
	}
	response, err := f.Cluster.Peers.Flush(ctx, r.Addr, &peerpb.FlushRequest{})
	if err == nil && response.GetInstance() != r.ID {
		return fmt.Errorf("its address leads to %s", response.GetInstance())
	}
	return err
}

// builderPoll is the time between two reads of the progress of block-builders.
const builderPoll = 250 * time.Millisecond

// awaitBuilders ends the open section of each partition, and waits until the block-builders have passed it.
func (f *Server) awaitBuilders(ctx context.Context, known *partition.Ring) error {
	spans := f.Cluster.Kafka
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
			return now[id].Next() >= end
		})
	}
	if len(unreached) > 0 {
		return fmt.Errorf("no broker serves the partitions %v", unreached)
	}
	return nil
}
