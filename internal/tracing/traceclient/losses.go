package traceclient

import (
	"context"
	"net/http"
	"net/url"

	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// Losses lists the losses of spans that no operator has accepted.
func (c *Client) Losses(ctx context.Context) (*traceapi.LossList, error) {
	return printableLosses(administer[traceapi.LossList](ctx, c, http.MethodGet, traceapi.Losses, nil))
}

// AcceptLoss accepts the losses of an instance, and returns them.
func (c *Client) AcceptLoss(ctx context.Context, instance, reason string) (*traceapi.LossList, error) {
	path, req := traceapi.Losses+"/"+url.PathEscape(instance), traceapi.AcceptRequest{Reason: reason}
	return printableLosses(administer[traceapi.LossList](ctx, c, http.MethodDelete, path, req))
}

func printableLosses(list *traceapi.LossList, err error) (*traceapi.LossList, error) {
	for i := range list.Losses {
		printable(&list.Losses[i].Instance, &list.Losses[i].Ring)
	}
	for i := range list.Missing {
		printable(&list.Missing[i])
	}
	return list, err
}
