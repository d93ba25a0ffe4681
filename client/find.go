package client

import (
	"cmp"
	"context"
	"slices"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// TraceCopy is the part of a trace that one instance of tempod stores in its recent data.
type TraceCopy struct {
	// Component is "ingester" or "live-store".
	Component string `json:"component"`
	Instance  string `json:"instance"`
	URL       string `json:"url"`
	Spans     int    `json:"spans"`
}

// FindTrace asks tempod processes at their base URLs which spans of a trace they store. Processes that did not answer are in an
// [UnreachableError] beside the others. token is the tenant's token for reading, if the cluster has tokens.
func (c *Client) FindTrace(ctx context.Context, tenant, trace, token string, urls []string) ([]TraceCopy, error) {
	each, failed := transport.Each(urls, func(base string) (found []TraceCopy, err error) {
		var answer ringapi.TraceCopy
		err = c.net.RingAPI(ctx, base+ringapi.PathTrace(tenant, trace), token, &answer)
		for component, spans := range answer.Spans {
			found = append(found, TraceCopy{Component: model.Printable(component), Instance: model.Printable(answer.Server), URL: base, Spans: spans})
		}
		return found, err
	})
	found := slices.Concat(each...)
	slices.SortFunc(found, func(a, b TraceCopy) int {
		return cmp.Or(cmp.Compare(a.Component, b.Component), cmp.Compare(a.Instance, b.Instance))
	})
	return found, unreachable(failed)
}
