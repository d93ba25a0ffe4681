package traceadmin

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// Mux registers handlers for patterns like [http.ServeMux].
type Mux interface {
	Handle(pattern string, h http.Handler)
}

// Routes registers the HTTP API.
func (a *API) Routes(mux Mux) {
	mux.Handle("GET "+traceapi.Deletions, a.handler(a.listDeletions))
	mux.Handle("POST "+traceapi.Deletions, a.handler(a.postDeletion))
	mux.Handle("GET "+traceapi.Pins, a.handler(a.listPins))
	mux.Handle("PUT "+traceapi.Pins+"/{traceID}", a.handler(a.pin))
	mux.Handle("DELETE "+traceapi.Pins+"/{traceID}", a.handler(a.unpin))
	mux.Handle("GET "+traceapi.StoredTimes, a.handler(a.stored))
	mux.Handle("GET "+traceapi.SizePath, a.handler(a.size))
	mux.Handle("GET "+traceapi.UnkeptTraces, a.handler(a.unkept))
	mux.Handle("GET "+traceapi.Losses, a.handler(a.listLosses))
	mux.Handle("DELETE "+traceapi.Losses+"/{instance}", a.handler(a.acceptLosses))
}

// maxBody holds traceapi.MaxTraces ids with room for white space.
const maxBody = 8 << 20

func (a *API) handler(serve func(*http.Request, caller) (any, error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Body = http.MaxBytesReader(w, r.Body, maxBody)
		c, err := a.callerOf(r)
		var body any
		if err == nil {
			body, err = serve(r, c)
		}
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		if e := ringapi.AsError(err); e != nil {
			w.WriteHeader(ringapi.StatusOf(e.Code).HTTP)
			body = e
		}
		_ = json.NewEncoder(w).Encode(body) // fails only if the client has left
	})
}

// callerOf checks the credential of a change, and the tenant of any request.
func (a *API) callerOf(r *http.Request) (c caller, err error) {
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		if c.actor, err = a.Guard.Authorize(r); err != nil {
			return c, err
		}
	}
	c.remote = r.RemoteAddr
	if strings.HasPrefix(r.URL.Path, traceapi.Losses) { // they concern all tenants
		return c, nil
	}
	c.tenant, err = a.tenantOf(r.Header.Get("X-Scope-OrgID"))
	return c, err
}

// decode refuses unknown fields, so that a misspelled dry_run deletes nothing. An empty body is an empty request.
func decode(r *http.Request, v any) error {
	d := json.NewDecoder(r.Body)
	d.DisallowUnknownFields()
	if err := d.Decode(v); err != nil && !errors.Is(err, io.EOF) {
		return invalid("the body is not a valid request: %v", err)
	}
	return nil
}

func (a *API) postDeletion(r *http.Request, c caller) (any, error) {
	var req traceapi.DeleteRequest
	if err := decode(r, &req); err != nil {
		return nil, err
	}
	if err := checkCount(len(req.TraceIDs)); err != nil {
		return nil, err
	}
	if err := checkReason(req.Reason, !req.DryRun); err != nil {
		return nil, err
	}
	var ids []trace.ID
	seen := map[trace.ID]bool{}
	for _, text := range req.TraceIDs {
		id, err := trace.ParseID(text)
		if err != nil {
			return nil, invalid("%v", err)
		}
		if !seen[id] {
			ids, seen[id] = append(ids, id), true
		}
	}
	if req.DryRun {
		count, err := a.count(r, c.tenant, ids)
		return traceapi.DeleteResponse{Traces: len(ids), Count: count}, unavailable(err)
	}
	c.reason = req.Reason
	d, err := a.delete(r.Context(), c, ids)
	if err != nil {
		return nil, err
	}
	return traceapi.DeleteResponse{Deletion: d.ID, Traces: len(ids)}, nil
}

// count counts the traces that searches find or a pin keeps.
func (a *API) count(r *http.Request, tenantID string, ids []trace.ID) (*traceapi.Count, error) {
	marks, err := a.Marks.Current(r.Context(), tenantID)
	if err != nil {
		return nil, err
	}
	count := new(traceapi.Count)
	var others []trace.ID
	for _, id := range ids {
		if marks.IsPinned(id) {
			count.Pinned++
		} else {
			others = append(others, id)
		}
	}
	stored, missing, err := a.Traces.StoredTraces(r.Context(), tenantID, others)
	count.Stored, count.Missing = count.Pinned+len(stored), missing
	return count, err
}

func (a *API) listDeletions(r *http.Request, c caller) (any, error) {
	marks, err := a.Marks.Current(r.Context(), c.tenant)
	if err != nil {
		return nil, unavailable(err)
	}
	list := traceapi.DeletionList{Deletions: []traceapi.Deletion{}, PendingBlocks: marks.Progress.Pending}
	if len(marks.Deletions) == 0 {
		return list, nil
	}
	var isHeld func(trace.ID) bool
	isHeld, list.HeldBy = a.heldTraces(r.Context(), c.tenant, marks.Deleted())
	for _, d := range marks.Deletions {
		state := traceapi.StateRemoved
		switch {
		case !marks.Examined(d) || a.IsBehind(c.tenant, marks, d):
			state = traceapi.StateWaiting
		case marks.Progress.Pending > 0 || d.NamesAny(marks.HasCopy):
			state = traceapi.StateRewriting
		case d.NamesAny(isHeld):
			state = traceapi.StateHeld
		}
		list.Deletions = append(list.Deletions,
			traceapi.Deletion{ID: d.ID, Time: d.Time, Actor: d.Actor, Reason: d.Reason, Traces: len(d.Traces), State: state})
	}
	return list, nil
}

func (a *API) listPins(r *http.Request, c caller) (any, error) {
	pins, err := a.Marks.Pins(r.Context(), c.tenant)
	list := traceapi.PinList{Pins: []traceapi.Pin{}}
	for _, p := range pins {
		list.Pins = append(list.Pins, traceapi.Pin{TraceID: trace.ID(p.Trace).String(), Time: p.Time, Actor: p.Actor, Reason: p.Reason})
	}
	return list, unavailable(err)
}

// changePin checks and records a request for one trace, which change carries out.
func (a *API) changePin(r *http.Request, c caller, action string, change func(trace.ID, *ringapi.Audit) error) (any, error) {
	var req traceapi.PinRequest
	if err := decode(r, &req); err != nil {
		return nil, err
	}
	if err := checkReason(req.Reason, false); err != nil {
		return nil, err
	}
	id, err := trace.ParseID(r.PathValue("traceID"))
	if err != nil {
		return nil, invalid("%v", err)
	}
	c.reason = req.Reason
	pin := traceapi.Pin{TraceID: id.String(), Actor: c.actor, Reason: c.reason}
	err = a.Guard.Audit(r.Context(), c.record(action, "trace "+id.String()), func(rec *ringapi.Audit) error {
		pin.Time = rec.Time
		return change(id, rec)
	})
	return pin, err
}

func (a *API) pin(r *http.Request, c caller) (any, error) {
	return a.changePin(r, c, "pin-trace", func(id trace.ID, rec *ringapi.Audit) error {
		if _, err := a.Marks.Current(r.Context(), c.tenant); err != nil { // the lookup must include an earlier pin
			return unavailable(err)
		}
		otlp, err := a.Traces.WholeTrace(r.Context(), c.tenant, id)
		if err != nil {
			return unavailable(err)
		}
		if len(otlp) == 0 {
			return &ringapi.Error{Code: ringapi.CodeNotFound, Subject: id.String(), Message: "trace not found"}
		}
		return unavailable(a.Marks.Pin(r.Context(), c.tenant, id, otlp, originOf(rec)))
	})
}

func (a *API) unpin(r *http.Request, c caller) (any, error) {
	return a.changePin(r, c, "unpin-trace", func(id trace.ID, _ *ringapi.Audit) error {
		marks, err := a.Marks.Current(r.Context(), c.tenant)
		if err != nil {
			return unavailable(err)
		}
		if !marks.IsPinned(id) {
			return &ringapi.Error{Code: ringapi.CodeNotFound, Subject: id.String(), Message: "the trace is not pinned"}
		}
		return unavailable(a.Marks.Unpin(r.Context(), c.tenant, id))
	})
}
