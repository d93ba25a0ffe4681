package traceclient

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// CheckKept marks the import as partial if a deletion hides one of its traces. It returns the retention of the tenant,
// and counts the other traces that are older. Those are stored, and can be pinned until their block expires.
func (im *Importer) CheckKept(ctx context.Context, api *Client, now time.Time) (time.Duration, error) {
	resp, err := api.Do(ctx, Request{Path: traceapi.UnkeptTraces})
	if failed, ok := errors.AsType[*StatusError](err); ok && failed.Status == http.StatusNotFound {
		err = errors.New("the server is not tempod")
	}
	var u traceapi.Unkept
	if err == nil {
		err = json.Unmarshal(resp.Body, &u)
	}
	if err != nil {
		return 0, err
	}
	kept := maps.Clone(im.seen)
	for _, text := range u.Deleted {
		id, _ := trace.ParseID(text) // no trace has the zero ID
		if _, ok := kept[id]; ok {
			im.Done.miss("trace %s, which a deletion hides; see ringctl traces deletions", id)
			delete(kept, id)
		}
	}
	period := time.Duration(u.Retention) * time.Second
	for _, end := range kept {
		if period > 0 && end > 0 && now.Sub(time.Unix(0, int64(end))) > period {
			im.Done.Expired++
		}
	}
	return period, nil
}
