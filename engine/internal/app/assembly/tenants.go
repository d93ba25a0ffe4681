package assembly

import (
	"errors"

	"google.golang.org/grpc/codes"
	grpcstatus "google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/app/join"
	"github.com/ringctl/ringctl/engine/internal/app/machine"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// tenantGate decides whose spans the process may store.
type tenantGate struct {
	folders    machine.TenantFolders
	acceptance join.Acceptance
}

// admit refuses the spans of a tenant that the file system would confuse with another, and all spans while this node
// has not found its cluster.
func (g *tenantGate) admit(tenantID string) error {
	if err := g.acceptance.Stray(); err != nil {
		return grpcstatus.Error(codes.Unavailable, err.Error())
	}
	err := g.folders.Claim(tenantID)
	if errors.Is(err, tenant.ErrInvalid) {
		return grpcstatus.Error(codes.InvalidArgument, err.Error())
	}
	return err
}
