// Package queryadmin serves the requests that list and cancel the queries of all query-frontends.
//
// The query-frontend that receives a request decides which tenants its sender may see, and passes that scope to the
// others with a [Call].
package queryadmin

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
	"github.com/ringctl/ringctl/engine/internal/read/querytrack"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// Call is a request of one query-frontend to another. Without Recent, Cancel and Find, it lists the running
// queries.
type Call struct {
	Scope  querytrack.Scope `json:"scope"`
	Recent bool             `json:"recent,omitempty"`
	Cancel string           `json:"cancel,omitempty"` // the ID of a query
	Reason string           `json:"reason,omitempty"`
	Find   string           `json:"find,omitempty"` // the ID of a query or of a form
}

// Reply is the response to a [Call].
type Reply struct {
	// Tracks is false in the response of a node that does not know the call.
	Tracks    bool                    `json:"tracksQueries"`
	Running   *traceapi.QueryList     `json:"runningQueries,omitempty"`
	Recent    *traceapi.QueryFormList `json:"recentQueries,omitempty"`
	Cancelled *traceapi.Query         `json:"cancelledQuery,omitempty"`
	Found     *traceapi.QueryForm     `json:"foundForm,omitempty"`
	// Departed names the query-frontends that have ended within the time of Recent.
	Departed []string `json:"departedFrontends,omitempty"`
}

// API serves the requests. It is safe for concurrent use.
type API struct {
	Tracker *querytrack.Tracker
	// CallOthers returns the replies of the other query-frontends by their names, and describes the missing ones.
	CallOthers func(context.Context, Call) (replies map[string]*Reply, missing []string)
	// Departed returns the query-frontends that have ended since a time. It is nil if there are no others.
	Departed func(since time.Time) []string
	// ScopeOf returns the tenants whose queries the sender of a request may see. Before a cancellation, the server must
	// have checked that the sender may also change these tenants.
	ScopeOf func(*http.Request) querytrack.Scope
	// Actor names the credential of cancellations in the audit log.
	Actor string
	// Audit makes a change and records it.
	Audit func(context.Context, ringapi.Audit, func(*ringapi.Audit) error) error
}

// Answer carries out a call in this process.
func (a *API) Answer(c Call) *Reply {
	switch {
	case c.Cancel != "":
		return &Reply{Tracks: true, Cancelled: a.Tracker.Cancel(c.Scope, c.Cancel, c.Reason)}
	case c.Find != "":
		return &Reply{Tracks: true, Found: a.Tracker.Find(c.Find)}
	case c.Recent:
		reply := &Reply{Tracks: true, Recent: a.Tracker.Recent(c.Scope)}
		if a.Departed != nil {
			reply.Departed = a.Departed(reply.Recent.Since)
		}
		return reply
	}
	return &Reply{Tracks: true, Running: a.Tracker.Running(c.Scope)}
}

// callAll carries out a call in all query-frontends. The reply of this one comes first.
func (a *API) callAll(ctx context.Context, c Call) (replies []*Reply, missing []string) {
	replies = []*Reply{a.Answer(c)}
	if replies[0].Cancelled != nil || replies[0].Found != nil {
		return replies, nil
	}
	others, missing := a.CallOthers(ctx, c)
	for _, name := range slices.Sorted(maps.Keys(others)) {
		if others[name].Tracks {
			replies = append(replies, others[name])
		} else {
			missing = append(missing, "query-frontend "+name+" runs a release that cannot list its queries")
		}
	}
	return replies, missing
}

// Mux registers handlers for patterns like [http.ServeMux].
type Mux interface {
	Handle(pattern string, h http.Handler)
}

// Routes registers the HTTP API. A cancellation is a DELETE, which a page of another site cannot send.
func (a *API) Routes(mux Mux) {
	mux.Handle("GET "+traceapi.Queries, handler(a.listRunning))
	mux.Handle("GET "+traceapi.RecentQueries, handler(a.listRecent))
	mux.Handle("DELETE "+traceapi.Queries+"/{queryID}", handler(a.cancel))
}

type handler func(*http.Request) (any, error)

// ServeHTTP implements http.Handler.
func (h handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := h(r)
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	if e := ringapi.AsError(err); e != nil {
		w.WriteHeader(ringapi.StatusOf(e.Code).HTTP)
		body = e
	}
	_ = json.NewEncoder(w).Encode(body) // fails only if the client has left
}

func (a *API) listRunning(r *http.Request) (any, error) {
	replies, missing := a.callAll(r.Context(), Call{Scope: a.ScopeOf(r)})
	var lists []*traceapi.QueryList
	for _, reply := range replies {
		lists = append(lists, reply.Running)
	}
	all := querytrack.JoinRunning(lists...)
	all.Missing = missing
	return all, nil
}

func (a *API) listRecent(r *http.Request) (any, error) {
	replies, missing := a.callAll(r.Context(), Call{Scope: a.ScopeOf(r), Recent: true})
	var lists []*traceapi.QueryFormList
	var departed []string
	for _, reply := range replies {
		lists = append(lists, reply.Recent)
		departed = append(departed, reply.Departed...)
	}
	all := querytrack.JoinRecent(lists...)
	if a.Departed != nil { // the call of the others may just have missed one
		departed = append(departed, a.Departed(all.Since)...)
	}
	slices.Sort(departed)
	for _, instance := range slices.Compact(departed) {
		missing = append(missing, "the queries that query-frontend "+instance+" had counted before it left the cluster")
	}
	all.Missing = missing
	return all, nil
}

// FindForm returns the tenant and the form of a query of any tenant, by the ID of the query or of the form.
func (a *API) FindForm(ctx context.Context, id string) (*traceapi.QueryForm, error) {
	if err := checkID(id); err != nil {
		return nil, err
	}
	replies, missing := a.callAll(ctx, Call{Find: id})
	for _, reply := range replies {
		if reply.Found != nil {
			return reply.Found, nil
		}
	}
	if len(missing) > 0 {
		return nil, &ringapi.Error{Code: ringapi.CodeUnavailable, Subject: id,
			Message: "the query was not found, but " + missing[0]}
	}
	return nil, &ringapi.Error{Code: ringapi.CodeNotFound, Subject: id, Message: "no such query is known",
		Hint: "take an ID from: ringctl queries --recent"}
}

func checkID(id string) error {
	if len(id) != 12 || strings.Trim(id, "0123456789abcdef") != "" {
		return invalid("%.40q is not the ID of a query, which has 12 hexadecimal digits", id)
	}
	return nil
}

const (
	maxBody   = 16 << 10
	maxReason = 1000 // characters
)

func (a *API) cancel(r *http.Request) (any, error) {
	var req traceapi.CancelRequest
	d := json.NewDecoder(io.LimitReader(r.Body, maxBody))
	d.DisallowUnknownFields()
	if err := d.Decode(&req); err != nil && !errors.Is(err, io.EOF) {
		return nil, invalid("the body is not a valid request: %v", err)
	}
	id := r.PathValue("queryID")
	if err := checkID(id); err != nil {
		return nil, err
	}
	if utf8.RuneCountInString(req.Reason) > maxReason {
		return nil, invalid("the reason has more than %d characters", maxReason)
	}
	var cancelled *traceapi.Query
	record := ringapi.Audit{Actor: a.Actor, Remote: r.RemoteAddr, Action: "cancel-query", Subject: "query " + id,
		Reason: req.Reason}
	ctx := r.Context()
	err := a.Audit(ctx, record, func(rec *ringapi.Audit) error {
		reason := model.Printable(req.Reason) // the caller of the query may print its error to a terminal
		replies, missing := a.callAll(ctx, Call{Scope: a.ScopeOf(r), Cancel: id, Reason: reason})
		for _, reply := range replies {
			if q := reply.Cancelled; q != nil {
				cancelled, rec.Subject = q, rec.Subject+" of tenant "+q.Tenant
				rec.Before = fmt.Sprintf("%s from %s, running for %.1fs: %s", q.Kind, q.Caller.Address, q.Age, q.Form)
				return nil
			}
		}
		if len(missing) > 0 {
			return &ringapi.Error{Code: ringapi.CodeUnavailable, Subject: id,
				Message: "the query was not found, but " + missing[0]}
		}
		return &ringapi.Error{Code: ringapi.CodeNotFound, Subject: id, Message: "no such query is running",
			Hint: "it may have ended; list the running queries with: ringctl queries"}
	})
	return cancelled, err
}

func invalid(format string, args ...any) error {
	return &ringapi.Error{Code: ringapi.CodeInvalid, Message: fmt.Sprintf(format, args...)}
}
