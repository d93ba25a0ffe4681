// Package limits knows the limits of each tenant, and derives from them where the tenant's spans go and how long they
// are kept. The limits come from the configuration, the overrides file, temporary overrides, and the tenant
// itself. Start with [Open].
package limits

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/write/forwarders"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/support/textfile"
)

// Overrides returns the limits of each tenant, and follows the file with them. While the file is invalid, the last
// valid version stays in force.
type Overrides struct {
	process *config.Config
	cfg     config.OverridesConfig
	log     *slog.Logger
	text    []byte
	good    prometheus.Gauge
	current atomic.Pointer[tenant.Overrides] // with the settings of tenants
	placing atomic.Pointer[placing]

	isRefused atomic.Bool // the last reading of the file has failed

	distributor *config.DistributorConfig // nil if this process has none; set before Run

	mu        sync.Mutex // guards what current is made of
	operator  *tenant.Overrides
	temporary []traceapi.Override
	adjusted  *tenant.Overrides // operator with temporary
	settings  map[string]tenant.Settings
}

// Open reads the overrides file, if the configuration names one.
func Open(process *config.Config, log *slog.Logger, reg prometheus.Registerer) (*Overrides, error) {
	cfg := process.Overrides
	o := &Overrides{process: process, cfg: cfg, log: log, good: prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "tempo_runtime_config_last_reload_successful",
		Help: "1 when the last reading of the overrides file had no mistakes."})}
	reg.MustRegister(o.good)
	o.setOperator(tenant.NewOverrides(cfg.Defaults))
	o.good.Set(1)
	o.warn("overrides.defaults", cfg.Defaults)
	if cfg.File == "" {
		return o, nil
	}
	if err := o.load(); err != nil {
		return nil, fmt.Errorf("overrides.per_tenant_override_config %s: %w", cfg.File, err)
	}
	return o, nil
}

// For returns the limits of a tenant.
func (o *Overrides) For(tenantID string) tenant.Limits { return o.current.Load().For(tenantID) }

// RefusedFile returns the path of the overrides file while its content is not in force; otherwise "".
func (o *Overrides) RefusedFile() string {
	if o.isRefused.Load() {
		return o.cfg.File
	}
	return ""
}

func (o *Overrides) load() error {
	f, err := os.Open(o.cfg.File)
	if err != nil {
		return err
	}
	defer f.Close() //nolint:errcheck // only read
	text, err := io.ReadAll(io.LimitReader(textfile.NewReader(f), tenant.MaxOverridesBytes+1))
	if err != nil || bytes.Equal(text, o.text) && o.text != nil {
		return err
	}
	parsed, err := tenant.ParseOverrides(text, o.cfg.Defaults)
	if err != nil {
		return err
	}
	first := o.text == nil
	o.text = text
	if first { // the defaults were never in force
		o.placing.Store(newPlacing(parsed))
	}
	o.setOperator(parsed)
	o.warnOfDistributor()
	for _, id := range append(parsed.Tenants(), tenant.Wildcard) {
		if l := parsed.For(id); !reflect.DeepEqual(l, o.cfg.Defaults) {
			o.warn("tenant "+id, l, parsed.Ignored(id)...)
		}
	}
	return nil
}

// setOperator replaces the limits that the operator has configured.
func (o *Overrides) setOperator(limits *tenant.Overrides) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.operator = limits
	o.combine()
	o.placing.Store(newPlacing(limits))
}

// SetSettings replaces the limits that tenants have set themselves.
func (o *Overrides) SetSettings(settings map[string]tenant.Settings) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.settings = settings
	o.combine()
}

// SetTemporary replaces the blocks and limits that operators have set for a while.
func (o *Overrides) SetTemporary(temporary []traceapi.Override) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.temporary = temporary
	o.combine()
}

// combine merges the temporary overrides and the settings of tenants over the configured limits. The caller holds mu.
func (o *Overrides) combine() {
	adjusted, err := o.operator.WithTemporary(o.temporary)
	if err != nil {
		o.log.Warn("temporary limits are ignored where they are invalid in combination with the configured overrides",
			"err", err)
	}
	o.adjusted = adjusted
	all, err := adjusted.WithSettings(o.settings)
	if err != nil {
		o.log.Warn("user-configurable overrides are ignored where they are invalid in combination with the "+
			"configured overrides", "err", err)
	}
	o.current.Store(all)
}

// withTemporary returns the limits of the operator, including the temporary ones.
func (o *Overrides) withTemporary() *tenant.Overrides {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.adjusted
}

// OfOperator returns the configured limits, without temporary overrides and the settings of tenants.
func (o *Overrides) OfOperator() *tenant.Overrides {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.operator
}

// writtenRetentions returns the retentions and size limits that are written in the file.
func (o *Overrides) writtenRetentions() tenant.Written {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.operator.Written()
}

// warn logs the limits that are set and have no effect. They are accepted so that
// Tempo's files can be used.
func (o *Overrides) warn(where string, l tenant.Limits, ignored ...string) {
	if keys := append(withoutEffect(l), ignored...); len(keys) > 0 {
		o.log.Warn("these limits in the overrides have no effect in tempod", "where", where, "keys", keys)
	}
}

// SetDistributor makes o warn of limits that need a setting of the distributor.
func (o *Overrides) SetDistributor(c *config.DistributorConfig) {
	o.distributor = c
	o.warnOfDistributor()
}

func (o *Overrides) warnOfDistributor() {
	if o.distributor == nil {
		return
	}
	limits, known := o.OfOperator(), forwarders.Names(o.distributor.Forwarders)
	for _, id := range append(limits.Tenants(), tenant.Wildcard) {
		l := limits.For(id)
		for _, name := range l.Forwarders {
			if !slices.Contains(known, name) {
				o.log.Warn("spans are not forwarded: add the forwarder to distributor.forwarders",
					"tenant", id, "forwarder", name)
			}
		}
		if len(l.CostAttribution.Dimensions) > 0 && !o.distributor.Usage.CostAttribution.Enabled {
			o.log.Warn("cost_attribution.dimensions has no effect: set distributor.usage.cost_attribution.enabled",
				"tenant", id)
		}
	}
}

// withoutEffect lists the limits that are set and have no meaning here.
func withoutEffect(l tenant.Limits) []string {
	keys := l.MetricsGenerator.Ignored()
	if l.Read.UnsafeQueryHints { // no hint here is unsafe
		keys = append(keys, "read.unsafe_query_hints")
	}
	return keys
}

// Run reloads the file periodically.
func (o *Overrides) Run(ctx context.Context) error {
	if o.cfg.File == "" {
		<-ctx.Done()
		return nil
	}
	tick := time.NewTicker(o.cfg.Reload)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		err := o.load()
		o.isRefused.Store(err != nil)
		if err != nil {
			o.good.Set(0)
			o.log.Error("overrides file has mistakes, the last valid version remains in use", "file", o.cfg.File, "err", err)
			continue
		}
		o.good.Set(1)
	}
}
