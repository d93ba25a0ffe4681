// Package traceadmin serves the requests that delete and pin traces: over HTTP for ringctl, and Tempo's redaction call over
// gRPC. Changes need the credential of ring changes and are recorded in the same audit file.
package traceadmin

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/ringctl/ringctl/engine/internal/storage/blocksize"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// Guard authorizes and records changes.
type Guard interface {
	Authorize(r *http.Request) (actor string, err error)
	Audit(ctx context.Context, rec ringapi.Audit, change func(*ringapi.Audit) error) error
}

// Traces queries the traces of a tenant.
type Traces interface {
	WholeTrace(ctx context.Context, tenantID string, id trace.ID) ([]byte, error)
	StoredTraces(ctx context.Context, tenantID string, ids []trace.ID) (stored []trace.ID, missing []string, err error)
}

// API serves the requests. It is safe for concurrent use.
type API struct {
	Marks       *tracemarks.Store
	Guard       Guard
	Traces      Traces   // needed for the routes only
	Replicas    Replicas // likewise
	Disks       Disks    // nil outside a cluster
	MultiTenant bool
	// OpenRedaction permits the redaction call without a credential, because tempo-cli cannot send one.
	OpenRedaction bool
	// Blocks returns the number of blocks of a tenant.
	Blocks func(tenantID string) int
	// BlockTimes returns pairs of a start and an end in Unix nanoseconds, which cover the blocks of a tenant.
	BlockTimes func(tenantID string) []int64
	// Size ranks the content of blocks.
	Size func(context.Context, blocksize.Request) (*traceapi.Size, error)
	// MaxSearch returns the longest range of a tenant's searches, 0 for no limit.
	MaxSearch func(tenantID string) time.Duration
	// Retention returns that of a tenant, 0 for no limit.
	Retention func(ctx context.Context, tenantID string) (time.Duration, error)
	// IsBehind reports whether the bucket has a block that may have traces of a deletion, and that the progress lacks.
	IsBehind func(tenantID string, m *tracemarks.Marks, d *tracemarks.Deletion) bool
}

// caller is the origin of a change.
type caller struct{ tenant, actor, remote, reason string }

func (c caller) record(action, subject string) ringapi.Audit {
	return ringapi.Audit{Actor: c.actor, Remote: c.remote, Action: action, Subject: subject + " of tenant " + c.tenant, Reason: c.reason}
}

func originOf(rec *ringapi.Audit) tracemarks.Origin {
	return tracemarks.Origin{Time: rec.Time, Actor: rec.Actor, Reason: rec.Reason}
}

func invalid(format string, args ...any) error {
	return &ringapi.Error{Code: ringapi.CodeInvalid, Message: fmt.Sprintf(format, args...)}
}

// unavailable marks an error of the bucket or of a query.
func unavailable(err error) error {
	if err == nil {
		return nil
	}
	return &ringapi.Error{Code: ringapi.CodeUnavailable, Message: err.Error()}
}

// tenantOf returns the one tenant that a request names. Without multitenancy, another name is a mistake that would change
// the wrong traces.
func (a *API) tenantOf(orgID string) (string, error) {
	switch {
	case !a.MultiTenant && (orgID == "" || orgID == tenant.Default):
		return tenant.Default, nil
	case !a.MultiTenant:
		return "", invalid("multitenancy is off, so the tenant is %s and not %q", tenant.Default, orgID)
	case orgID == "":
		return "", invalid("no org id: set the X-Scope-OrgID header to one tenant")
	}
	id, err := tenant.One(orgID)
	if err != nil {
		return "", invalid("X-Scope-OrgID must name one tenant: %v", err)
	}
	return id, nil
}

// maxReason bounds a reason, in characters.
const maxReason = 1000

func checkReason(reason string, required bool) error {
	switch {
	case required && strings.TrimSpace(reason) == "":
		return invalid("a reason is required")
	case utf8.RuneCountInString(reason) > maxReason:
		return invalid("the reason has more than %d characters", maxReason)
	}
	return nil
}

func checkCount(traces int) error {
	if traces == 0 || traces > traceapi.MaxTraces {
		return invalid("the request names %d traces; want 1 to %d", traces, traceapi.MaxTraces)
	}
	return nil
}

// delete stores and records a deletion.
func (a *API) delete(ctx context.Context, c caller, ids []trace.ID) (d *tracemarks.Deletion, err error) {
	err = a.Guard.Audit(ctx, c.record("delete-traces", fmt.Sprintf("%d traces", len(ids))), func(rec *ringapi.Audit) error {
		switch d, err = a.Marks.Delete(ctx, c.tenant, ids, originOf(rec)); {
		case errors.Is(err, tracemarks.ErrTooMany):
			return invalid("%v", err)
		case err != nil:
			return unavailable(err)
		}
		rec.After = "deletion " + d.ID
		return nil
	})
	return d, err
}
