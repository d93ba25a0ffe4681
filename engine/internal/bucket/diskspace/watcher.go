package diskspace

import (
	"context"
	"log/slog"
	"math"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/support/clock"
)

const (
	watchEvery = 2 * time.Second
	// warnAhead leaves an operator a weekend.
	warnAhead = 72 * time.Hour
	// freedWithin is the time that retention by free space gets before a disk counts as full.
	freedWithin = 5 * time.Second
	// remindAfter separates warnings about the same state.
	remindAfter = time.Hour
)

// State is the condition of a disk.
type State int

// The states of a disk.
const (
	Roomy   State = iota
	Filling       // full within three days
	Full          // only the reserve is left
)

// Outlook describes how long a disk will last.
type Outlook struct {
	Usage
	State State
	// SecondsLeft is the time until only the reserve is free; +Inf if the disk does not fill.
	SecondsLeft float64
}

// Watcher keeps the ballast of a disk, and reports how long the disk will last.
type Watcher struct {
	disk    *Disk
	advice  string
	log     *slog.Logger
	outlook atomic.Pointer[Outlook]

	// Only Run uses these.
	trend    trend
	hadRoom  time.Time
	logged   State
	loggedAt time.Time
}

// NewWatcher returns a Watcher. holds labels its metrics, and its warnings end with advice.
func NewWatcher(d *Disk, holds, advice string, log *slog.Logger, reg prometheus.Registerer) *Watcher {
	w := &Watcher{disk: d, advice: advice, log: log.With("holds", holds, "path", d.cfg.Dir)}
	w.outlook.Store(&Outlook{Usage: d.Usage(), SecondsLeft: math.Inf(1)})
	gauge := func(name, help string, value func(*Outlook) float64) {
		options := prometheus.GaugeOpts{Name: name, Help: help, ConstLabels: prometheus.Labels{"holds": holds}}
		reg.MustRegister(prometheus.NewGaugeFunc(options, func() float64 { return value(w.Outlook()) }))
	}
	gauge("tempod_disk_size_bytes", "Size of the file system that holds the WAL, the blocks or both.",
		func(o *Outlook) float64 { return float64(o.Size.Bytes) })
	gauge("tempod_disk_free_bytes", "Free space of a file system that tempod writes to, including the reserve.",
		func(o *Outlook) float64 { return float64(o.Free.Bytes) })
	gauge("tempod_disk_seconds_left", "Time until only the reserve is free and spans are refused, at the rate of "+
		"the last six hours. +Inf if the disk does not fill.", func(o *Outlook) float64 { return o.SecondsLeft })
	return w
}

// Outlook returns the last result. It does not wait for the disk.
func (w *Watcher) Outlook() *Outlook { return w.outlook.Load() }

// Run watches until ctx ends.
func (w *Watcher) Run(ctx context.Context) error {
	for warned := false; ; {
		if err := w.disk.Refill(); err != nil && !IsFull(err) && !warned {
			warned = true
			w.log.Warn("cannot reserve disk space; deletions cannot be recorded if another program fills the disk", "err", err)
		}
		w.observe(time.Now())
		if clock.Sleep(ctx, watchEvery) != nil {
			return nil
		}
	}
}

func (w *Watcher) observe(now time.Time) {
	o := &Outlook{Usage: w.disk.Usage(), SecondsLeft: math.Inf(1)}
	if o.Size.Bytes > 0 {
		w.trend.add(now, o.usable())
	}
	// Exports are refused above the reserve, because they must fit too: a little, or as much as the last one needed.
	refused := w.disk.refused.Load()
	hasRoom := o.Fits(max(o.Reserve().Bytes/10, refused))
	if hasRoom {
		w.disk.refused.CompareAndSwap(refused, 0)
	}
	if hasRoom || w.hadRoom.IsZero() {
		w.hadRoom = now
	}
	switch left, fills := w.trend.timeLeft(); {
	case !hasRoom && (o.KeepPercent == 0 || now.Sub(w.hadRoom) > freedWithin):
		o.State, o.SecondsLeft = Full, 0
	case fills && o.KeepPercent == 0:
		o.SecondsLeft = left.Seconds()
		if left < warnAhead {
			o.State = Filling
		}
	}
	w.outlook.Store(o)
	w.report(now, o)
}

// report logs a worse state at once. A disk often moves between two states, so others wait for remindAfter.
func (w *Watcher) report(now time.Time, o *Outlook) {
	if o.State <= w.logged && now.Sub(w.loggedAt) < remindAfter {
		return
	}
	w.logged, w.loggedAt = o.State, now
	log := w.log.With("free_bytes", o.Free.Bytes, "size_bytes", o.Size.Bytes)
	if o.Size.Inodes > 0 {
		log = log.With("free_inodes", o.Free.Inodes)
	}
	switch o.State {
	case Full:
		log.Error("the disk is full except for its reserve; " + w.advice)
	case Filling:
		log.Warn("the disk will be full soon; "+w.advice, "time_left", time.Duration(o.SecondsLeft)*time.Second)
	case Roomy:
	}
}
