package assembly

import (
	"context"
	"errors"
	"path/filepath"

	"google.golang.org/grpc/codes"
	grpcstatus "google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/join"
	"github.com/ringctl/ringctl/engine/internal/app/machine"
	"github.com/ringctl/ringctl/engine/internal/app/replicas"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// tenantGate decides whose spans the process may store.
type tenantGate struct {
	folders    machine.TenantFolders
	acceptance join.Acceptance
	growth     *replicas.Growth // nil outside a cluster, and off the write path
	writePath  func(tenantID string) string
}

// openGrowth keeps a cluster that has had three ingesters from falling to one copy.
func (e *Engine) openGrowth(ctx context.Context) error {
	if !e.cfg.Clustered() || (!e.cfg.Has(config.TargetIngester) && !e.cfg.Has(config.TargetDistributor)) {
		return nil
	}
	g := &replicas.Growth{Bucket: e.storage.Bucket, Ingesters: e.rings.Watched(config.RingIngester).Ring}
	if e.cfg.Has(config.TargetIngester) {
		g.File = filepath.Join(e.cfg.Storage.Trace.WAL.Path, "three-ingesters")
	}
	g.Load(ctx, e.storage.WasDown)
	e.tenants.growth, e.tenants.writePath = g, e.limits.WritePath
	e.life.Ready.AddWarning("spans are refused", g.Refusal)
	e.life.Add("growth of the cluster", g.Run)
	return nil
}

// admit refuses the spans of a tenant that the file system would confuse with another, spans that would get too few
// copies, and all spans while this node has not found its cluster.
func (g *tenantGate) admit(tenantID string) error {
	if err := g.acceptance.Stray(); err != nil {
		return grpcstatus.Error(codes.Unavailable, err.Error())
	}
	if err := g.growth.Refusal(); err != nil && g.writePath(tenantID) == config.PathReplicated {
		return grpcstatus.Error(codes.Unavailable, err.Error())
	}
	err := g.folders.Claim(tenantID)
	if errors.Is(err, tenant.ErrInvalid) {
		return grpcstatus.Error(codes.InvalidArgument, err.Error())
	}
	return err
}
