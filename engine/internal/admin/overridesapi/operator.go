package overridesapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// OperatorAPI lets operators block queries and change limits for a while. It is safe for concurrent use.
type OperatorAPI struct {
	Store       *Temporary
	MultiTenant bool
	// Configured returns the limits of the configuration and the overrides file.
	Configured func() *tenant.Overrides
	// Limits lists the limits in force of the tenants that a viewer sees.
	Limits func(sees func(tenantID string) bool) *traceapi.LimitList
	// Sees reports whether the sender of a request may learn about a tenant.
	Sees func(r *http.Request, tenantID string) bool
	// Authorize refuses a request that does not come from an operator. Audit makes a change and records it.
	Authorize func(*http.Request) (actor string, err error)
	Audit     func(context.Context, ringapi.Audit, func(*ringapi.Audit) error) error
	// FindForm returns the tenant and the form that belong to the ID of a query or of a form.
	FindForm func(ctx context.Context, id string) (*traceapi.QueryForm, error)
	// Notify makes all other processes read the overrides, and describes those that have not confirmed it.
	Notify func(context.Context) (missing []string)
}

const (
	maxRequest = 16 << 10
	maxReason  = 1000 // characters
	maxTime    = 365 * 24 * time.Hour
)

// Routes registers the HTTP API. Changes are PUT and DELETE, which a page of another site cannot send.
func (a *OperatorAPI) Routes(handle func(pattern string, h http.Handler)) {
	handle("GET "+traceapi.Overrides, jsonHandler(a.list))
	handle("PUT "+traceapi.Overrides, jsonHandler(a.put))
	handle("DELETE "+traceapi.Overrides+"/{overrideID}", jsonHandler(a.lift))
	handle("GET "+traceapi.Limits, jsonHandler(a.limits))
}

type jsonHandler func(*http.Request) (any, error)

// ServeHTTP implements http.Handler. An error without a code is one of the bucket.
func (h jsonHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := h(r)
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	if err != nil {
		refusal, hasCode := errors.AsType[*ringapi.Error](err)
		if !hasCode {
			refusal = &ringapi.Error{Code: ringapi.CodeUnavailable, Message: err.Error()}
		}
		w.WriteHeader(ringapi.StatusOf(refusal.Code).HTTP)
		body = refusal
	}
	_ = json.NewEncoder(w).Encode(body) // fails only if the client has left
}

func invalid(format string, args ...any) error {
	return &ringapi.Error{Code: ringapi.CodeInvalid, Message: fmt.Sprintf(format, args...)}
}

func (a *OperatorAPI) list(r *http.Request) (any, error) {
	all, err := a.Store.list(r.Context())
	visible := traceapi.OverrideList{Overrides: []traceapi.Override{}}
	isHidden := func(tenantID string) bool { return !a.Sees(r, tenantID) }
	for _, o := range all {
		if !slices.ContainsFunc(strings.Split(o.Tenant, "|"), isHidden) {
			visible.Overrides = append(visible.Overrides, o)
		}
	}
	return visible, err
}

func (a *OperatorAPI) limits(r *http.Request) (any, error) {
	if _, err := a.Store.list(r.Context()); err != nil { // the limits would lack the temporary overrides
		return nil, err
	}
	return a.Limits(func(tenantID string) bool { return a.Sees(r, tenantID) }), nil
}

// admit checks that a request comes from an operator, and reads its body, which has a reason.
func (a *OperatorAPI) admit(r *http.Request, body any, reason *string) (ringapi.Audit, error) {
	actor, err := a.Authorize(r)
	if err != nil {
		return ringapi.Audit{}, err
	}
	d := json.NewDecoder(io.LimitReader(r.Body, maxRequest))
	d.DisallowUnknownFields()
	if err := d.Decode(body); err != nil && !errors.Is(err, io.EOF) {
		return ringapi.Audit{}, invalid("the body is not a valid request: %v", err)
	}
	if utf8.RuneCountInString(*reason) > maxReason {
		return ringapi.Audit{}, invalid("the reason has more than %d characters", maxReason)
	}
	return ringapi.Audit{Actor: actor, Remote: r.RemoteAddr, Reason: strings.TrimSpace(*reason)}, nil
}

func (a *OperatorAPI) put(r *http.Request) (any, error) {
	var req traceapi.OverrideRequest
	record, err := a.admit(r, &req, &req.Reason)
	switch {
	case err != nil:
		return nil, err
	case record.Reason == "":
		return nil, invalid("a reason is required")
	case req.Seconds < 0 || req.Seconds > maxTime.Seconds():
		return nil, invalid("an override lasts at most a year; use the overrides file for a permanent one")
	case (req.Query == "") == (len(req.Limits) == 0):
		return nil, invalid("set either query or limits")
	}
	var added []traceapi.Override
	if req.Query != "" {
		record.Action = "block-query"
		added, err = a.blockOf(r.Context(), &req)
	} else {
		record.Action = "limit-tenant"
		added, err = a.limitsOf(&req)
	}
	if err != nil {
		return nil, err
	}
	lasts := traceapi.DefaultOverrideTime
	if req.Seconds > 0 {
		lasts = time.Duration(req.Seconds * float64(time.Second))
	}
	now := time.Now().UTC().Round(time.Millisecond)
	for i := range added {
		added[i].Actor = record.Actor
		added[i].Reason = model.Printable(record.Reason) // the caller of a query may print it to a terminal
		added[i].Since = now
		added[i].Until = now.Add(lasts)
	}
	record.Subject = "tenant " + added[0].Tenant
	record.After = describe(added)
	ctx := r.Context()
	err = a.Audit(ctx, record, func(*ringapi.Audit) error {
		return a.Store.change(ctx, func(all []traceapi.Override) ([]traceapi.Override, error) {
			for _, o := range added {
				all = append(slices.DeleteFunc(all, hasID(o.ID)), o)
			}
			return all, a.checkLimits(all, added[0])
		})
	})
	return a.announce(ctx, added, err)
}

func hasID(id string) func(traceapi.Override) bool {
	return func(o traceapi.Override) bool { return o.ID == id }
}

// blockOf returns the block that a request asks for. An existing block can be renewed although its queries have ceased.
func (a *OperatorAPI) blockOf(ctx context.Context, req *traceapi.OverrideRequest) ([]traceapi.Override, error) {
	all, err := a.Store.list(ctx)
	if err != nil {
		return nil, err
	}
	var block traceapi.Override
	if i := slices.IndexFunc(all, hasID(req.Query)); i >= 0 && all[i].IsBlock() {
		block = all[i]
	} else {
		found, err := a.FindForm(ctx, req.Query)
		if err != nil {
			return nil, err
		}
		block = traceapi.Override{ID: found.ID, Tenant: found.Tenant, Form: found.Form}
	}
	if req.Tenant != "" && req.Tenant != block.Tenant {
		return nil, invalid("%s is a query of tenant %s, and not of %.150q", req.Query, block.Tenant, req.Tenant)
	}
	return []traceapi.Override{block}, nil
}

// limitsOf returns the overrides of limits that a request asks for.
func (a *OperatorAPI) limitsOf(req *traceapi.OverrideRequest) (added []traceapi.Override, _ error) {
	if err := tenant.Valid(req.Tenant); err != nil {
		return nil, invalid("%v", err)
	}
	if req.Tenant == tenant.Wildcard {
		return nil, invalid("name one tenant; the overrides file has the limits of all tenants")
	}
	if !a.MultiTenant && req.Tenant != tenant.Default {
		return nil, invalid("multitenancy is off, so the tenant is %s and not %q", tenant.Default, req.Tenant)
	}
	for _, name := range slices.Sorted(maps.Keys(req.Limits)) {
		key, err := tenant.AdjustableKey(name)
		if err != nil {
			return nil, invalid("%v", err)
		}
		o := traceapi.Override{ID: traceapi.LimitID(req.Tenant, key), Tenant: req.Tenant, Key: key,
			Value: req.Limits[name]}
		if slices.ContainsFunc(added, hasID(o.ID)) {
			return nil, invalid("%s is given twice", key)
		}
		added = append(added, o)
	}
	return added, nil
}

// checkLimits refuses the change of a limit if the tenant's limits would not be valid together afterwards.
func (a *OperatorAPI) checkLimits(after []traceapi.Override, changed traceapi.Override) error {
	if changed.IsBlock() {
		return nil
	}
	isOther := func(o traceapi.Override) bool { return o.Tenant != changed.Tenant }
	if _, err := a.Configured().WithTemporary(slices.DeleteFunc(slices.Clone(after), isOther)); err != nil {
		return invalid("%v", err)
	}
	return nil
}

func (a *OperatorAPI) lift(r *http.Request) (any, error) {
	var req traceapi.LiftRequest
	record, err := a.admit(r, &req, &req.Reason)
	if err != nil {
		return nil, err
	}
	id := r.PathValue("overrideID")
	if found, err := a.FindForm(r.Context(), id); err == nil { // the ID with which a running query was blocked
		id = found.ID
	}
	record.Action = "lift-override"
	record.Subject = fmt.Sprintf("override %.40s", id)
	var lifted []traceapi.Override
	ctx := r.Context()
	err = a.Audit(ctx, record, func(rec *ringapi.Audit) error {
		return a.Store.change(ctx, func(all []traceapi.Override) ([]traceapi.Override, error) {
			i := slices.IndexFunc(all, hasID(id))
			if i < 0 {
				return nil, &ringapi.Error{Code: ringapi.CodeNotFound, Subject: r.PathValue("overrideID"),
					Message: "no such override is in force", Hint: "it may have expired"}
			}
			lifted = []traceapi.Override{all[i]}
			rec.Subject = "tenant " + all[i].Tenant
			rec.Before = describe(lifted)
			return slices.Delete(all, i, i+1), nil
		})
	})
	return a.announce(ctx, lifted, err)
}

// announce tells the other processes of a change unless it has failed, and returns the response.
func (a *OperatorAPI) announce(ctx context.Context, changed []traceapi.Override, failure error) (any, error) {
	if failure != nil {
		return nil, failure
	}
	return traceapi.OverrideList{Overrides: changed, Missing: a.Notify(context.WithoutCancel(ctx))}, nil
}

// describe returns overrides that end at the same time, for the audit log.
func describe(overrides []traceapi.Override) string {
	var parts []string
	for _, o := range overrides {
		if o.IsBlock() {
			parts = append(parts, "block of "+o.Form)
		} else {
			parts = append(parts, o.Key+"="+o.Value)
		}
	}
	return strings.Join(parts, ", ") + " until " + overrides[0].Until.Format(time.RFC3339)
}
