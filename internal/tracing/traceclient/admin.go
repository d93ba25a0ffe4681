package traceclient

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// Delete deletes traces of tempod, or counts them in a dry run.
func (c *Client) Delete(ctx context.Context, req traceapi.DeleteRequest) (*traceapi.DeleteResponse, error) {
	r, err := administer[traceapi.DeleteResponse](ctx, c, http.MethodPost, traceapi.Deletions, req)
	switch {
	case err != nil:
		return nil, err
	case req.DryRun && r.Count == nil, !req.DryRun && r.Deletion == "":
		return nil, c.unexpected("that of a deletion", errors.New("it has neither a count nor an id"))
	case r.Count != nil:
		for i := range r.Count.Missing {
			printable(&r.Count.Missing[i])
		}
	}
	printable(&r.Deletion)
	return r, nil
}

// Deletions lists the deletions of the tenant.
func (c *Client) Deletions(ctx context.Context) (*traceapi.DeletionList, error) {
	list, err := administer[traceapi.DeletionList](ctx, c, http.MethodGet, traceapi.Deletions, nil)
	for i := range list.Deletions {
		d := &list.Deletions[i]
		printable(&d.ID, &d.Actor, &d.Reason, &d.State)
	}
	for i := range list.HeldBy {
		printable(&list.HeldBy[i])
	}
	return list, err
}

// Pins lists the pins of the tenant.
func (c *Client) Pins(ctx context.Context) (*traceapi.PinList, error) {
	list, err := administer[traceapi.PinList](ctx, c, http.MethodGet, traceapi.Pins, nil)
	for i := range list.Pins {
		p := &list.Pins[i]
		printable(&p.TraceID, &p.Actor, &p.Reason)
	}
	return list, err
}

// SetPin pins or unpins a trace.
func (c *Client) SetPin(ctx context.Context, id trace.ID, pinned bool, reason string) (*traceapi.Pin, error) {
	method := http.MethodDelete
	if pinned {
		method = http.MethodPut
	}
	p, err := administer[traceapi.Pin](ctx, c, method, traceapi.Pins+"/"+id.String(), traceapi.PinRequest{Reason: reason})
	printable(&p.TraceID, &p.Actor, &p.Reason)
	return p, err
}

// ExceedsLimit reports whether the server has refused a search because of its limit.
func ExceedsLimit(err error) bool {
	failed, ok := errors.AsType[*StatusError](err)
	return ok && failed.Status == http.StatusBadRequest && strings.HasPrefix(failed.Message, "limit=")
}

func printable(texts ...*string) {
	for _, text := range texts {
		*text = tracetree.Line(*text)
	}
}

// administer is [decodeResponse] for a request with a body in JSON, or with none.
func administer[T any](ctx context.Context, c *Client, method, path string, body any) (*T, error) {
	out, r := new(T), Request{Method: method, Path: path}
	if body != nil {
		var err error
		if r.Body, err = json.Marshal(body); err != nil {
			return out, err
		}
	}
	return decodeResponse[T](ctx, c, r)
}

// decodeResponse sends a request of package traceapi. The response is empty after an error, never nil.
func decodeResponse[T any](ctx context.Context, c *Client, r Request) (*T, error) {
	out := new(T)
	resp, err := c.Do(ctx, r)
	if err != nil {
		return out, explainRefusal(r.Path, err)
	}
	if err := json.Unmarshal(resp.Body, out); err != nil {
		return new(T), c.unexpected("JSON", err)
	}
	return out, nil
}

var refusalCodes = map[ringapi.Code]model.Code{
	ringapi.CodeInvalid: model.CodeUsage, ringapi.CodeNotFound: model.CodeNotFound, ringapi.CodeUnavailable: model.CodeNoView,
	ringapi.CodeUnauthenticated: model.CodeRefused, ringapi.CodeDenied: model.CodeRefused,
}

// explainRefusal replaces the JSON of a refusal by its message.
func explainRefusal(path string, err error) error {
	failed, ok := errors.AsType[*StatusError](err)
	if !ok {
		return err
	}
	var refusal ringapi.Error
	_ = json.Unmarshal([]byte(failed.Message), &refusal) // any other text has no code
	code, known := refusalCodes[refusal.Code]
	isAboutLimits := strings.HasPrefix(path, traceapi.Overrides) || path == traceapi.Limits
	switch {
	case code == model.CodeRefused:
		refusal.Hint = "--token-file must hold the token of ring_admin.token_file, " +
			"or a token with admin access to all tenants"
	case !known && failed.Status == http.StatusNotFound && isAboutLimits:
		return model.Fail(model.CodeUsage, "", "this needs a query-frontend of tempod 0.9.0 or later",
			"this server has no temporary overrides")
	case !known && failed.Status == http.StatusNotFound && !strings.HasPrefix(path, traceapi.Prefix):
		return model.Fail(model.CodeUsage, "", "this needs a query-frontend of tempod 0.8.0 or later",
			"this server does not know the path %s", path)
	case !known && failed.Status == http.StatusNotFound:
		return model.Fail(model.CodeUsage, "", "on Tempo 3, tempo-cli redact deletes traces",
			"this server cannot delete or pin traces; it is Tempo, or not a query-frontend")
	case !known:
		return err
	}
	printable(&refusal.Subject, &refusal.Message, &refusal.Hint)
	return model.Fail(code, refusal.Subject, refusal.Hint, "%s", refusal.Message)
}
