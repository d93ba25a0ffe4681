package assembly

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/upkeep/backendworker"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/support/metric"
	"github.com/ringctl/ringctl/internal/support/security"
)

// risks has the inputs of [Engine.currentRisks].
type risks struct {
	certificates []*security.Source    // of listeners with their own
	worker       *backendworker.Worker // nil if this process runs none
	lastBackup   atomic.Pointer[time.Time]
	strangers    atomic.Pointer[[]string] // backend workers of other installations
	expiries     atomic.Pointer[[]security.Expiry]
	backlogs     []backlog
	progress     atomic.Pointer[[]ringapi.Progress]
}

// valueOf returns the zero value until one is stored.
func valueOf[T any](p *atomic.Pointer[T]) T { return *cmp.Or(p.Load(), new(T)) }

// currentRisks returns what will cost data or stop working unless someone acts. The log, the alerts and the findings
// of ringctl all come from here, so that they agree.
func (e *Engine) currentRisks(now time.Time) (all []ringapi.Risk) {
	add := func(kind, format string, args ...any) {
		all = append(all, ringapi.Risk{Kind: kind, Text: fmt.Sprintf(format, args...)})
	}
	for _, x := range valueOf(&e.risks.expiries) {
		if at := x.NotAfter.UTC().Format(time.RFC3339); now.After(x.NotAfter) {
			add(ringapi.RiskCertificate, "a certificate in %s has expired at %s; renew it", x.Path, at)
		} else if x.IsNear(now) {
			add(ringapi.RiskCertificate, "a certificate in %s expires at %s; renew it", x.Path, at)
		}
	}
	switch last, limit := valueOf(&e.risks.lastBackup), e.cfg.Worker.MaxBackupAge; {
	case last.IsZero() || limit == 0:
	case last.Unix() == 0:
		add(ringapi.RiskBackup, "tempod backup has run, but no backup of this installation is complete")
	case now.Sub(last) > limit:
		add(ringapi.RiskBackup, "the last complete backup began at %s, more than %s ago",
			last.UTC().Format(time.RFC3339), humanize.Duration(limit))
	}
	if ids := valueOf(&e.risks.strangers); len(ids) > 0 {
		add(ringapi.RiskSharedBucket, "another installation uses this bucket (backend worker %s), so the longest "+
			"retention applies; give each its own bucket or prefix", humanize.List(ids, 3))
	}
	if e.risks.worker != nil {
		if ids := e.risks.worker.CutShort(); len(ids) > 0 {
			add(ringapi.RiskRetention, "under a quarter of the retention fits into the disk space or "+
				"max_stored_bytes (tenant %s)", humanize.List(ids, 3))
		}
	}
	for _, p := range valueOf(&e.risks.progress) {
		if p.Stalled != "" {
			add(p.Work.Finding(), "%s", p.Stalled)
		}
	}
	return all
}

// certificateExpiries returns those of the listeners, and of the files with which this process calls other servers.
func (e *Engine) certificateExpiries() (all []security.Expiry) {
	for _, s := range append([]*security.Source{e.tls}, e.risks.certificates...) {
		all = append(all, s.Expiries()...)
	}
	c := &e.cfg
	if c.Memberlist.TLSEnabled {
		all = append(all, security.ReadExpiries(c.Memberlist.TLS.CertPath, c.Memberlist.TLS.CAPath)...)
	}
	all = append(all, security.ReadExpiries(c.Storage.Trace.S3.TLSCertPath, c.Storage.Trace.S3.TLSCAPath)...)
	all = append(all, security.ReadExpiries(c.Ingest.Kafka.TLSCertPath, c.Ingest.Kafka.TLSCAPath)...)
	slices.SortFunc(all, func(a, b security.Expiry) int {
		return cmp.Or(strings.Compare(a.Path, b.Path), a.NotAfter.Compare(b.NotAfter))
	})
	return slices.CompactFunc(all, func(a, b security.Expiry) bool { return a.Path == b.Path })
}

// openRisks exports the risks as metrics, and logs each one every hour.
func (e *Engine) openRisks() error {
	e.watchProgress()
	e.exportEntrance()
	gauge := func(name, help string, labels ...string) *prometheus.GaugeVec {
		g := metric.NewGaugeVec(prometheus.GaugeOpts{Name: name, Help: help}, labels)
		e.reg.MustRegister(g)
		return g
	}
	found := gauge("tempod_risk", "1 while the process has the finding of ringctl doctor that the label names.", "kind")
	expiry := gauge("tempod_certificate_expiry_timestamp_seconds", "When the certificates in a file expire.", "path")
	lastBackup := gauge("tempod_backup_last_success_timestamp_seconds",
		"Start of the last complete backup; 0 if all have failed, and absent before the first attempt.")
	logged := map[ringapi.Risk]time.Time{}
	update := func(now time.Time) {
		e.risks.expiries.Store(new(e.certificateExpiries()))
		for _, x := range valueOf(&e.risks.expiries) {
			expiry.WithLabelValues(x.Path).Set(float64(x.NotAfter.Unix()))
		}
		if last := valueOf(&e.risks.lastBackup); !last.IsZero() {
			lastBackup.WithLabelValues().Set(float64(last.Unix()))
		}
		values := map[string]float64{
			ringapi.RiskBackup: 0, ringapi.RiskCertificate: 0, ringapi.RiskRetention: 0, ringapi.RiskSharedBucket: 0,
		}
		for _, work := range ringapi.AllWork() {
			values[work.Finding()] = 0
		}
		maps.DeleteFunc(logged, func(_ ringapi.Risk, at time.Time) bool { return now.Sub(at) >= time.Hour })
		for _, r := range e.currentRisks(now) {
			values[r.Kind] = 1
			if logged[r].IsZero() {
				logged[r] = now
				e.log.Warn(r.Text, "finding", r.Kind)
			}
		}
		for kind, value := range values {
			found.WithLabelValues(kind).Set(value)
		}
	}
	update(time.Now())
	e.services = append(e.services, service{"risks", func(ctx context.Context) error {
		var evicted <-chan struct{}
		if e.risks.worker != nil {
			evicted = e.risks.worker.Evicted()
		}
		for ctx.Err() == nil {
			select {
			case <-ctx.Done():
			case <-evicted:
			case <-time.After(5 * time.Second):
			}
			update(time.Now())
		}
		return nil
	}})
	return nil
}
