package client

import (
	"context"
	"fmt"
	"io"
	"net/http"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/internal/judge/load"
)

// LoadMeter returns a new meter, which reads the load of instances and tenants from the metrics of the processes.
func (c *Client) LoadMeter() *load.Meter {
	return &load.Meter{Open: c.openPage, Overrides: c.prober.Overrides}
}

func (c *Client) openPage(ctx context.Context, url string) (io.ReadCloser, error) {
	resp, err := c.net.Do(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, transport.Printable(err)
	}
	if resp.StatusCode != http.StatusOK {
		resp.Body.Close()
		return nil, fmt.Errorf("get %s: status %d", url, resp.StatusCode)
	}
	return resp.Body, nil
}
