package traceclient

import (
	"context"
	"net/url"
)

// Query gets the JSON at a path of the query API, and what a Warning header says is missing. It implements explore.API.
func (c *Client) Query(ctx context.Context, path string, params url.Values) (body []byte, missing string, err error) {
	resp, err := c.Do(ctx, Request{Path: path, Query: params})
	if err != nil {
		return nil, "", err
	}
	return resp.Body, warning(resp.Header), nil
}

// KeepsLastSteps implements explore.API. It is false, because the server may be Tempo.
func (*Client) KeepsLastSteps() bool { return false }
