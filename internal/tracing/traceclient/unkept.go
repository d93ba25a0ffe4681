package traceclient

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// CheckKept marks the import as partial if a deletion hides one of its traces.
func (im *Importer) CheckKept(ctx context.Context, api *Client) error {
	resp, err := api.Do(ctx, Request{Path: traceapi.UnkeptTraces})
	if failed, ok := errors.AsType[*StatusError](err); ok && failed.Status == http.StatusNotFound {
		err = errors.New("the server is not tempod")
	}
	var u traceapi.Unkept
	if err == nil {
		err = json.Unmarshal(resp.Body, &u)
	}
	if err != nil {
		return err
	}
	for _, text := range slices.Compact(slices.Sorted(slices.Values(u.Deleted))) {
		id, _ := trace.ParseID(text) // no trace has the zero ID
		if im.seen[id] {
			im.Done.miss("trace %s, which a deletion hides; see ringctl traces deletions", id)
		}
	}
	return nil
}
