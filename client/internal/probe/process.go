package probe

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// readTempod reads the description of a tempod from its HTTP port.
func (pr *Prober) readTempod(ctx context.Context, base string) (*model.Process, error) {
	base = strings.TrimSuffix(base, "/")
	var report ringapi.Node
	if err := pr.Net.RingAPI(ctx, base+ringapi.PathNode, "", &report); err != nil {
		return nil, err
	}
	if len(report.Instances) == 0 {
		return nil, errOtherProcess
	}
	return processOf(&report, base), nil
}

func processOf(report *ringapi.Node, base string) *model.Process {
	cfg, _ := parseServerConfig([]byte(report.Settings)) // invalid settings are unknown
	clock := model.ClockOf(report.Now, time.Now())
	report.Now = time.Time{} // so that the reports of a process that has not changed are equal
	return &model.Process{Name: base, URL: base, Clock: clock, Product: model.Printable(report.Product),
		Roles: report.Roles, Instances: report.Instances, NotReady: transport.OneLine(report.NotReady),
		Config: cfg, Report: report,
		Traffic: report.Traffic, Queries: report.Queries, Admission: report.Admission,
		Arrivals: report.Arrivals, Progress: report.Progress}
}

// readProcess reads the readiness of a process of any product, and its configuration unless known has it.
func (pr *Prober) readProcess(ctx context.Context, base string, known *model.Process) (*model.Process, error) {
	base = strings.TrimSuffix(base, "/")
	var err error
	if known == nil {
		if known, err = pr.identify(ctx, base); err != nil {
			return nil, err
		}
	}
	p := *known
	p.NotReady, err = pr.notReady(ctx, base, &p.Clock)
	if err != nil {
		return nil, err
	}
	return &p, nil
}

// identify reads product, roles and settings of a process.
func (pr *Prober) identify(ctx context.Context, base string) (*model.Process, error) {
	cfg, err := pr.serverConfig(ctx, base)
	if err != nil {
		return nil, err
	}
	name := productOf(cfg)
	if product.Named(name).Native {
		return pr.readTempod(ctx, base)
	}
	return &model.Process{Name: base, URL: base, Product: name, Config: cfg,
		Roles: strings.Fields(strings.ReplaceAll(cfg.Text("target"), ",", " "))}, nil
}

// notReady returns the reason why a process is not ready; "" if it is. It also reads the clock of the process.
func (pr *Prober) notReady(ctx context.Context, base string, clock *model.Clock) (string, error) {
	ready, err := url.Parse(base + "/ready")
	if err != nil {
		return "", err
	}
	resp, err := pr.Net.Do(ctx, http.MethodGet, ready.String(), nil)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	date, _ := http.ParseTime(resp.Header.Get("Date")) // without it, the clock is unknown
	*clock = model.ClockOf(date, time.Now())
	body, _ := io.ReadAll(io.LimitReader(resp.Body, transport.MaxReason)) // the status decides
	switch {
	case resp.Request.URL.Path != ready.Path:
		return "", errors.New("/ready is redirected")
	case resp.StatusCode == http.StatusOK:
		return "", nil
	case resp.StatusCode != http.StatusServiceUnavailable:
		return "", fmt.Errorf("get %s/ready: status %d", base, resp.StatusCode)
	}
	first, _, _ := strings.Cut(string(body), "\n") // further lines come in random order
	if reason := strings.TrimSuffix(transport.OneLine(first), ":"); reason != "" {
		return reason, nil
	}
	return "status 503", nil
}
