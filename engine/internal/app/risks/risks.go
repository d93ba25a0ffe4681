// Package risks finds what will cost data or stop working unless someone acts: certificates that expire, backups that
// are missing, and background work that has stalled. Start with [Watch].
package risks

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/support/metric"
	"github.com/ringctl/ringctl/internal/support/security"
)

// Config names what a process can observe.
type Config struct {
	// Certificates returns when the certificates of the process expire.
	Certificates func() []security.Expiry
	// Backlogs has an entry for each component that uploads spans.
	Backlogs []Backlog
	// ListingFails reports whether the last poll of the block list has failed. If it is nil, polls are not observed.
	ListingFails func() bool
	Poll         time.Duration // blocklist_poll

	// RefusedOverrides returns the path of an overrides file with mistakes, or "". It may be nil.
	RefusedOverrides func() string
	// Abandoned returns the disks of other installations that have ended without an upload. It may be nil.
	Abandoned func() []ringapi.Absence
	// AcceptLossCommand returns the command that gives up such a disk.
	AcceptLossCommand func(name string) string
	// OfKafka returns the risks of the topic. It is nil without the Kafka write path.
	OfKafka func() []ringapi.Risk

	// Worker and Bucket are nil if the process runs no backend worker.
	Worker       Worker
	Bucket       Bucket
	Cycle        time.Duration // compaction_cycle
	MaxBackupAge time.Duration // 0 for no limit
}

// Worker is a backend worker.
type Worker interface {
	// CutShort returns the tenants of which under a quarter of the retention fits.
	CutShort() []string
	// Evicted signals that the result of CutShort may have changed.
	Evicted() <-chan struct{}
	MergesFail() bool
	MaintenanceFails() bool
}

// Bucket reports on the other processes that use the bucket.
type Bucket interface {
	// LastBackup returns the start of the last complete backup. It is zero before the first attempt, and the start of
	// Unix time if all attempts have failed.
	LastBackup() time.Time
	// Strangers returns the backend workers of other installations.
	Strangers() []string
	// Leftovers returns the objects by which installations that no longer run keep more than this one would.
	Leftovers() []string
}

// Watcher knows the risks of a process. It is safe for concurrent use.
type Watcher struct {
	cfg      Config
	expiries atomic.Pointer[[]security.Expiry]
	progress atomic.Pointer[[]ringapi.Progress]
}

// Watch adds the services that observe the risks, export them as metrics, and log each one every hour.
func Watch(c Config, p *lifecycle.Process) *Watcher {
	w := &Watcher{cfg: c}
	w.watchProgress(p)
	w.export(p)
	return w
}

// valueOf returns the zero value until one is stored.
func valueOf[T any](p *atomic.Pointer[T]) T { return *cmp.Or(p.Load(), new(T)) }

// Progress returns the state of each kind of background work.
func (w *Watcher) Progress() []ringapi.Progress { return valueOf(&w.progress) }

// ofBucket returns zero values for a process that does not watch the bucket.
func (w *Watcher) ofBucket() (lastBackup time.Time, strangers []string) {
	if w.cfg.Bucket == nil {
		return time.Time{}, nil
	}
	return w.cfg.Bucket.LastBackup(), w.cfg.Bucket.Strangers()
}

// Current returns what will cost data or stop working unless someone acts. The log, the alerts and the findings
// of ringctl all come from here, so that they agree.
func (w *Watcher) Current(now time.Time) (all []ringapi.Risk) {
	add := func(kind, format string, args ...any) {
		all = append(all, ringapi.Risk{Kind: kind, Text: fmt.Sprintf(format, args...)})
	}
	for _, x := range valueOf(&w.expiries) {
		if at := x.NotAfter.UTC().Format(time.RFC3339); now.After(x.NotAfter) {
			add(ringapi.RiskCertificate, "a certificate in %s has expired at %s; renew it", x.Path, at)
		} else if x.IsNear(now) {
			add(ringapi.RiskCertificate, "a certificate in %s expires at %s; renew it", x.Path, at)
		}
	}
	last, strangers := w.ofBucket()
	switch limit := w.cfg.MaxBackupAge; {
	case last.IsZero() || limit == 0:
	case last.Unix() == 0:
		add(ringapi.RiskBackup, "tempod backup has run, but no backup of this installation is complete")
	case now.Sub(last) > limit:
		add(ringapi.RiskBackup, "the last complete backup began at %s, more than %s ago",
			last.UTC().Format(time.RFC3339), humanize.Duration(limit))
	}
	if len(strangers) > 0 {
		add(ringapi.RiskSharedBucket, "another installation uses this bucket (backend worker %s), so the longest "+
			"retention applies; give each its own bucket or prefix", humanize.List(strangers, 3))
	}
	if w.cfg.Bucket != nil {
		if names := w.cfg.Bucket.Leftovers(); len(names) > 0 {
			add(ringapi.RiskSharedBucket, "an installation that has stopped keeps traces longer than this one, so its "+
				"retention applies; if it will not return, delete this object from the bucket: %s", humanize.List(names, 3))
		}
	}
	if w.cfg.Abandoned != nil {
		for _, disk := range w.cfg.Abandoned() {
			add(ringapi.RiskDiskLost, "%s has ended without uploading its spans %s; start it on its disk, or accept the "+
				"loss with: %s", disk.Name, ringapi.HolderExtent(disk.Holder), w.cfg.AcceptLossCommand(disk.Name))
		}
	}
	if w.cfg.Worker != nil {
		if ids := w.cfg.Worker.CutShort(); len(ids) > 0 {
			add(ringapi.RiskRetention, "under a quarter of the retention fits into the disk space or "+
				"max_stored_bytes (tenant %s)", humanize.List(ids, 3))
		}
	}
	if w.cfg.RefusedOverrides != nil { // the mistake may name a tenant, so only the log has it
		if path := w.cfg.RefusedOverrides(); path != "" {
			add(ringapi.RiskOverrides, "the overrides file %s is refused, so its last valid version stays in force; "+
				"the log names the mistake", path)
		}
	}
	if w.cfg.OfKafka != nil {
		all = append(all, w.cfg.OfKafka()...)
	}
	for _, p := range valueOf(&w.progress) {
		if p.Stalled != "" {
			add(p.Work.Finding(), "%s", p.Stalled)
		}
	}
	return all
}

// export adds the service that updates the metrics and the log.
func (w *Watcher) export(p *lifecycle.Process) {
	gauge := func(name, help string, labels ...string) *prometheus.GaugeVec {
		g := metric.NewGaugeVec(prometheus.GaugeOpts{Name: name, Help: help}, labels)
		p.Metrics.MustRegister(g)
		return g
	}
	found := gauge("tempod_risk", "1 while the process has the finding of ringctl doctor that the label names.", "kind")
	expiry := gauge("tempod_certificate_expiry_timestamp_seconds", "When the certificates in a file expire.", "path")
	lastBackup := gauge("tempod_backup_last_success_timestamp_seconds",
		"Start of the last complete backup; 0 if all have failed, and absent before the first attempt.")
	logged := map[ringapi.Risk]time.Time{}
	update := func(now time.Time) {
		w.expiries.Store(new(w.cfg.Certificates()))
		for _, x := range valueOf(&w.expiries) {
			expiry.WithLabelValues(x.Path).Set(float64(x.NotAfter.Unix()))
		}
		if last, _ := w.ofBucket(); !last.IsZero() {
			lastBackup.WithLabelValues().Set(float64(last.Unix()))
		}
		values := map[string]float64{
			ringapi.RiskBackup: 0, ringapi.RiskCertificate: 0, ringapi.RiskRetention: 0, ringapi.RiskSharedBucket: 0,
			ringapi.RiskKafkaRetention: 0, ringapi.RiskKafkaTopic: 0, ringapi.RiskOverrides: 0, ringapi.RiskDiskLost: 0,
		}
		for _, work := range ringapi.AllWork() {
			values[work.Finding()] = 0
		}
		maps.DeleteFunc(logged, func(_ ringapi.Risk, at time.Time) bool { return now.Sub(at) >= time.Hour })
		for _, r := range w.Current(now) {
			values[r.Kind] = 1
			if logged[r].IsZero() {
				logged[r] = now
				p.Log.Warn(r.Text, "finding", r.Kind)
			}
		}
		for kind, value := range values {
			found.WithLabelValues(kind).Set(value)
		}
	}
	update(time.Now())
	p.Add("risks", func(ctx context.Context) error {
		var evicted <-chan struct{}
		if w.cfg.Worker != nil {
			evicted = w.cfg.Worker.Evicted()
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
	})
}
