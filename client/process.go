package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/naming"
	"github.com/ringctl/ringctl/engine/ringapi"
)

// maxReason bounds the text with which a process explains that it is not ready.
const maxReason = 160

// callNode sends a request to the gossip port of a tempod.
func (c *Client) callNode(ctx context.Context, addr string, req ringapi.NodeRequest) (*ringapi.Node, error) {
	var report ringapi.Node
	if err := c.dialer(min(c.cfg.Timeout, patientProbe)).Call(ctx, addr, req, &report); err != nil {
		return nil, printableError{err}
	}
	return &report, nil
}

// readTempod reads the description of a tempod from its HTTP port.
func (c *Client) readTempod(ctx context.Context, base string) (*model.Process, error) {
	base = strings.TrimSuffix(base, "/")
	var report ringapi.Node
	if err := c.fetchRingAPI(ctx, base+ringapi.PathNode, "", &report); err != nil {
		return nil, err
	}
	if len(report.Instances) == 0 {
		return nil, errOtherProcess
	}
	return processOf(&report, base), nil
}

func processOf(report *ringapi.Node, base string) *model.Process {
	cfg, _ := parseServerConfig([]byte(report.Settings)) // invalid settings are unknown
	return &model.Process{Name: base, URL: base, Product: model.Printable(report.Product), Roles: report.Roles,
		Instances: report.Instances, NotReady: oneLine(report.NotReady), Config: cfg, Report: report}
}

// readProcess reads the readiness of a process of any product, and its configuration unless known has it.
func (c *Client) readProcess(ctx context.Context, base string, known *model.Process) (*model.Process, error) {
	base = strings.TrimSuffix(base, "/")
	var err error
	if known == nil {
		if known, err = c.identify(ctx, base); err != nil {
			return nil, err
		}
	}
	p := *known
	if p.NotReady, err = c.notReady(ctx, base); err != nil {
		return nil, err
	}
	return &p, nil
}

// identify reads product, roles and settings of a process.
func (c *Client) identify(ctx context.Context, base string) (*model.Process, error) {
	cfg, err := c.serverConfig(ctx, base)
	if err != nil {
		return nil, err
	}
	p := &model.Process{Name: base, URL: base, Product: productOf(cfg), Config: cfg,
		Roles: strings.Fields(strings.ReplaceAll(cfg.Text("target"), ",", " "))}
	if p.Product != "tempod" {
		return p, nil
	}
	if described, err := c.readTempod(ctx, base); err == nil {
		return described, nil
	}
	var rings ringapi.RingList // older versions have their ID only here
	if err := c.fetchRingAPI(ctx, base+ringapi.PatternRings, "", &rings); err != nil {
		return nil, err
	}
	p.Instances = []string{rings.Server}
	return p, nil
}

// notReady returns the reason why a process is not ready; "" if it is.
func (c *Client) notReady(ctx context.Context, base string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, base+"/ready", nil)
	if err != nil {
		return "", err
	}
	resp, err := c.httpClient().Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	switch {
	case resp.Request.URL.Path != req.URL.Path:
		return "", errors.New("/ready is redirected")
	case resp.StatusCode == http.StatusOK:
		return "", nil
	case resp.StatusCode != http.StatusServiceUnavailable:
		return "", fmt.Errorf("get %s/ready: status %d", base, resp.StatusCode)
	}
	body, _ := io.ReadAll(io.LimitReader(resp.Body, maxReason)) // the status decides
	first, _, _ := strings.Cut(string(body), "\n")              // further lines come in random order
	if reason := strings.TrimSuffix(oneLine(first), ":"); reason != "" {
		return reason, nil
	}
	return "status 503", nil
}

// oneLine makes text from the network short and printable.
func oneLine(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	return naming.Printable(strings.ToValidUTF8(text[:min(len(text), maxReason)], ""))
}
