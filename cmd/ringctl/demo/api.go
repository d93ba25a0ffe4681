package demo

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

const (
	// retryTimeout limits the time that the cluster needs for any step.
	retryTimeout  = 2 * time.Minute
	retryInterval = 100 * time.Millisecond
)

// retry calls f until it returns nil.
func retry(ctx context.Context, f func() error) error {
	ctx, cancel := context.WithTimeout(ctx, retryTimeout)
	defer cancel()
	tick := time.NewTicker(retryInterval)
	defer tick.Stop()
	for {
		err := f()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return errors.Join(err, ctx.Err())
		case <-tick.C:
		}
	}
}

// retryTemporary calls f until it returns nil or an error that is not temporary.
func retryTemporary(ctx context.Context, f func() error) error {
	var final error
	err := retry(ctx, func() error {
		err := f()
		if isTemporary(err) {
			return err
		}
		final = err
		return nil
	})
	return errors.Join(err, final)
}

// statusError is a response other than 200.
type statusError struct {
	code         int
	status, body string
}

func (e *statusError) Error() string { return e.status + ": " + e.body }

// isTemporary reports whether an error is caused by a busy machine. A complete but wrong response is not temporary.
func isTemporary(err error) bool {
	var e *statusError
	if errors.As(err, &e) {
		switch e.code {
		case http.StatusPartialContent, http.StatusTooManyRequests, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
			return true
		}
		return false
	}
	var noResponse *url.Error
	return errors.As(err, &noResponse)
}

// do sends a request and returns the body of the response.
func do(ctx context.Context, method, url, tenant string, body []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("X-Scope-OrgID", tenant)
	if body != nil {
		req.Header.Set("Content-Type", "application/x-protobuf")
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(io.LimitReader(resp.Body, 64<<20))
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK {
		return nil, &statusError{resp.StatusCode, resp.Status, string(bytes.TrimSpace(b[:min(len(b), 300)]))}
	}
	return b, nil
}

// read reads a trace by its ID and checks the number of its spans.
func (c *Cluster) read(ctx context.Context, t sentTrace) error {
	body, err := do(ctx, http.MethodGet, c.API+"/api/traces/"+t.id.String(), t.tenant, nil)
	if err != nil {
		return fmt.Errorf("trace %s: %w", t.id, err)
	}
	if n := bytes.Count(body, []byte(`"spanId"`)); n != t.spans {
		return fmt.Errorf("trace %s has %d of %d spans", t.id, n, t.spans)
	}
	return nil
}

// waitReady waits until all nodes are ready and each of them sees complete rings. A querier that does not know an owner yet
// would not find what the distributor wrote there.
func (c *Cluster) waitReady(ctx context.Context) error {
	err := retry(ctx, func() error {
		for _, n := range c.nodes.all {
			if _, err := do(ctx, http.MethodGet, "http://"+n.addrs["http"]+"/ready", "", nil); err != nil {
				return fmt.Errorf("%s: %w", n.name, err)
			}
		}
		views, err := c.Client.Views(ctx)
		if err != nil {
			return err
		}
		if len(views) != len(c.nodes.all) {
			return fmt.Errorf("%d of %d nodes are known", len(views), len(c.nodes.all))
		}
		var errs []error
		for _, s := range views {
			if err := complete(s, c.nodes.layout); err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", s.From, err))
			}
		}
		c.nodes.progress.report(len(views)-len(errs), len(views), "processes see complete rings")
		return cmp.Or(errs...)
	})
	if err != nil {
		return fmt.Errorf("the cluster did not become ready: %w", err)
	}
	return nil
}

// complete returns an error unless all instances of the layout are healthy and all partitions have their owners.
func complete(s *model.Snapshot, layout []process) error {
	want := map[string]int{}
	for _, l := range layout {
		want[l.target]++
	}
	for _, name := range []string{"ingester", "live-store", "querier", "block-builder"} {
		if want[name] == 0 {
			continue
		}
		if r, ok := s.Ring(name); !ok || r.States["ACTIVE"] != want[name] || r.HealthyCount != want[name] {
			return fmt.Errorf("ring %s is not complete", name)
		}
	}
	if len(s.PartitionRings) == 0 {
		return errors.New("the partition ring is missing")
	}
	for _, p := range s.PartitionRings[0].Partitions {
		if p.State != "ACTIVE" || p.HealthyOwners != 3 {
			return fmt.Errorf("partition %d is %s with %d healthy owners", p.ID, p.State, p.HealthyOwners)
		}
	}
	return nil
}
