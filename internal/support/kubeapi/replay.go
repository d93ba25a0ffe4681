package kubeapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
)

// ErrNoHistory means that the API server does not show the changes since a version: it keeps them only for some
// minutes, and only for callers that may watch.
var ErrNoHistory = errors.New("the API server does not show these changes")

// Replay passes the states of one object since a resource version to visit, until visit returns false. It waits for
// further changes until ctx ends. deleted is true for the last state of an object.
func Replay[T any](ctx context.Context, c *Client, path, name, version string,
	visit func(object *T, deleted bool) bool) error {
	query := url.Values{"watch": {"1"}, "resourceVersion": {version}, "fieldSelector": {"metadata.name=" + name}}
	resp, err := c.send(ctx, http.MethodGet, path+"?"+query.Encode(), nil)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	stream := io.LimitReader(resp.Body, maxResponse)
	if resp.StatusCode != http.StatusOK {
		body, _ := io.ReadAll(stream) // the status decides
		return replayError(resp.StatusCode, body)
	}
	for events := json.NewDecoder(stream); ; {
		var event struct {
			Type   string
			Object json.RawMessage
		}
		if err := events.Decode(&event); err != nil {
			return fmt.Errorf("read the changes: %w", err)
		}
		if event.Type == "ERROR" {
			var status struct{ Code int }
			_ = json.Unmarshal(event.Object, &status) // without a code, the error counts as passing
			return replayError(status.Code, event.Object)
		}
		object := new(T)
		if err := json.Unmarshal(event.Object, object); err != nil {
			return fmt.Errorf("read a change: %w", err)
		}
		if !visit(object, event.Type == "DELETED") {
			return nil
		}
	}
}

func replayError(code int, body []byte) error {
	if code == http.StatusGone || code == http.StatusForbidden {
		return fmt.Errorf("%w (%w)", ErrNoHistory, StatusError(code, body))
	}
	return StatusError(code, body)
}
