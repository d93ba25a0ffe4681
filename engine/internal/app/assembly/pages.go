package assembly

import (
	"cmp"
	"net"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/admin/explorepage"
	"github.com/ringctl/ringctl/engine/internal/admin/ringadmin"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/write/receiver"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// openFirstPage serves the views of traces, and returns the page that shows them; nil if this process has none.
func (e *Engine) openFirstPage() (*ringadmin.FirstPage, error) {
	if e.frontend == nil || !e.cfg.Frontend.Page.Enabled {
		return nil, nil
	}
	views, err := explorepage.New(explorepage.Config{API: e.tokens.Handler(accessOfPath, e.withDistinctTenants(e.mux)),
		AttributeBytes: func(id string) int {
			return e.limits.limits(cmp.Or(id, tenant.Default)).Ingestion.MaxAttributeBytes
		},
		Receivers: e.otlpReceivers, Tenants: e.cfg.MultiTenant, Tokens: e.tokens != nil,
		LogsURL: e.cfg.Frontend.Page.LogsURL})
	if err != nil {
		return nil, err
	}
	e.mux.Handle("GET "+explorepage.Path, views)
	page := &ringadmin.FirstPage{Title: "Traces"}
	page.Body, page.Style, page.Modules = explorepage.Document()
	return page, nil
}

// otlpReceivers returns the ports of this process for OTLP, that of HTTP first.
func (e *Engine) otlpReceivers() (all []explorepage.Receiver) {
	if e.receiver == nil {
		return nil
	}
	addrs := map[string]net.Addr{}
	e.receiver.EachAddr(func(protocol string, addr net.Addr) { addrs[protocol] = addr })
	names := map[string]string{receiver.OTLPHTTP: "http/protobuf", receiver.OTLPGRPC: "grpc"}
	for _, l := range slices.Backward(config.Listeners(&e.cfg)) {
		if names[l.Protocol] == "" || addrs[l.Protocol] == nil {
			continue
		}
		r := explorepage.Receiver{Protocol: names[l.Protocol], Scheme: "http", Address: addrs[l.Protocol].String()}
		if e.tls.Clients() != nil || (l.Certificates != nil && l.Certificates.CertFile != "") {
			r.Scheme = "https"
		}
		all = append(all, r)
	}
	return all
}
