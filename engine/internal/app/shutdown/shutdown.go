// Package shutdown decides what a process does between the request to stop and the stop of its services, so that the
// rest of the cluster misses no span. Start with [New].
package shutdown

import (
	"context"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/lifecycle"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// Config has the settings of a shutdown.
type Config struct {
	Instance        string
	Delay           time.Duration // shutdown_delay
	HandoverTimeout time.Duration // shutdown_handover_timeout; 0 for no handovers
}

// Sequence has the steps that come before the stop of the services. Add them before the process runs.
type Sequence struct {
	cfg       Config
	process   *lifecycle.Process
	pod       *ownPod // nil outside Kubernetes
	handovers []handover
}

// handover lets a replica serve after the request to stop until the others can do without it. The error tells what will
// be missing.
type handover struct {
	name string
	run  func(ctx context.Context, reason stopReason) error
}

// New returns a sequence without handovers. It finds out whether this process runs in a StatefulSet.
func New(ctx context.Context, c Config, p *lifecycle.Process) *Sequence {
	s := &Sequence{cfg: c, process: p}
	if c.HandoverTimeout <= 0 {
		return s
	}
	var err error
	s.pod, err = openPod(ctx, c.Instance)
	if err != nil {
		p.Log.Warn(
			"a scale-down will look like a restart; give the service account RBAC permission to get statefulsets", "err", err)
	}
	return s
}

// Run runs the process until ctx ends. The process then stops being ready, but it goes on serving: first for the delay,
// in which load balancers notice that, and then until its replicas are handed over. Only then do the services stop.
func (s *Sequence) Run(ctx context.Context) error {
	running, stopServices := context.WithCancel(context.WithoutCancel(ctx))
	defer stopServices()
	defer context.AfterFunc(ctx, func() {
		s.process.Ready.Drain()
		_ = clock.Sleep(running, s.cfg.Delay) // if a service has failed, the next steps return at once too
		s.handOver(running)
		stopServices()
	})()
	return s.process.Run(running)
}

// handOver runs the handovers of this process, for at most Config.HandoverTimeout.
func (s *Sequence) handOver(ctx context.Context) {
	if s.cfg.HandoverTimeout <= 0 || len(s.handovers) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, s.cfg.HandoverTimeout)
	defer cancel()
	reason := s.pod.Reason(ctx)
	s.process.Log.Info("shutdown requested", "reason", reason)
	if reason == uninstall {
		return
	}
	var all sync.WaitGroup
	for _, h := range s.handovers {
		all.Go(func() {
			if err := h.run(ctx, reason); err != nil {
				s.process.Log.Warn("stopping although other instances depend on this one",
					"component", h.name, "after", s.cfg.HandoverTimeout, "err", err)
			}
		})
	}
	all.Wait()
}
