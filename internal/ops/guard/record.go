package guard

import (
	"context"
	"io"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/kube"
)

// eventInterval is the least time between two events with one pod and reason. kubectl drain retries every 5 seconds.
const eventInterval = time.Minute

// forgetInterval is the time in which all replicas together send one event about forgetting an instance. Each polls, so
// each would otherwise report the same.
const forgetInterval = 10 * time.Minute

// forgetOutcome is the result of an attempt to forget an instance. It is a label of the metrics.
type forgetOutcome string

const (
	forgotten     forgetOutcome = "forgotten"
	wouldForget   forgetOutcome = "would-forget"
	forgetSkipped forgetOutcome = "skipped"
)

// The reasons of the events about a rollout.
const (
	replaced     = "PodReplaced"
	wouldReplace = "PodWouldBeReplaced"
	rolloutWaits = "RolloutWaits"
)

// The reasons of the events about a handover.
const (
	handoverStarted    = "ScaleDownStarted"
	handoverUndone     = "ScaleDownUndone"
	handoverFinished   = "ScaleDownFinished"
	queriesIncomplete  = "QueriesIncomplete"
	uploadNotConfirmed = "UploadNotConfirmed"
)

var (
	// evictionReasons follow "Eviction" or "Deletion".
	evictionReasons = map[Outcome]string{Allowed: "Allowed", Refused: "Refused", WouldRefuse: "WouldBeRefused"}
	forgetReasons   = map[forgetOutcome]string{
		forgotten: "InstanceForgotten", wouldForget: "InstanceWouldBeForgotten", forgetSkipped: "InstanceNotForgotten"}
)

// recorder turns decisions into audit lines, Kubernetes events and metrics.
type recorder struct {
	cfg                Config
	metrics            *prometheus.Registry
	evictions, forgets *prometheus.CounterVec
	leases             prometheus.Gauge

	sending sync.WaitGroup
	storing sync.Mutex // held while a refusal is stored

	mu      sync.Mutex
	sent    map[kube.PodEvent]time.Time // without their messages
	refusal *model.Refusal              // waits to be stored
}

type evictionLabels struct {
	outcome Outcome
	cause   Cause
}

// allEvictionLabels are exported from the start, so that the first decision of each kind shows as an increase.
var allEvictionLabels = []evictionLabels{{Allowed, Safe}, {Allowed, NoRing}, {Allowed, Dead}, {Allowed, Overridden},
	{Allowed, Unwanted}, {Refused, Unsafe}, {Refused, Undecided}, {WouldRefuse, Unsafe}, {WouldRefuse, Undecided},
	{Refused, HandingOver}, {WouldRefuse, HandingOver}}

func newRecorder(cfg Config) *recorder {
	r := &recorder{cfg: cfg, metrics: prometheus.NewRegistry(), sent: map[kube.PodEvent]time.Time{}}
	r.evictions = prometheus.NewCounterVec(prometheus.CounterOpts{Name: "ringctl_guard_evictions_total",
		Help: "Decisions about evictions, without dry runs."}, []string{"outcome", "cause"})
	r.forgets = prometheus.NewCounterVec(prometheus.CounterOpts{Name: "ringctl_guard_forgets_total",
		Help: "Attempts to forget a dead instance."}, []string{"outcome"})
	r.leases = prometheus.NewGauge(prometheus.GaugeOpts{Name: "ringctl_guard_leases",
		Help: "Leases of all replicas of the guard at the latest successful poll."})
	r.metrics.MustRegister(r.evictions, r.forgets, r.leases)
	for _, l := range allEvictionLabels {
		r.evictions.WithLabelValues(string(l.outcome), string(l.cause))
	}
	for outcome := range forgetReasons {
		r.forgets.WithLabelValues(string(outcome))
	}
	return r
}

// eviction records a decision. A dry run leaves only its audit line, and a pod outside the rings gets no event.
func (r *recorder) eviction(ctx context.Context, e Eviction, d Decision) {
	kind := "Eviction"
	if e.Deletion {
		kind = "Deletion"
	}
	r.cfg.Log.Info(strings.ToLower(kind), "pod", e.Pod, "user", e.User, "dryRun", e.DryRun,
		"outcome", d.Outcome, "cause", d.Cause, "reason", d.Text)
	if e.DryRun {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.evictions.WithLabelValues(string(d.Outcome), string(d.Cause)).Inc()
	if d.Cause != NoRing {
		r.send(ctx, kube.PodEvent{Pod: e.Pod, UID: d.uid, Reason: kind + evictionReasons[d.Outcome],
			Warning: d.Outcome != Allowed || d.Cause == Overridden}, d.Text)
	}
	if d.Outcome == WouldRefuse || (d.Outcome == Refused && d.Cause != HandingOver) { // status shows the handover itself
		r.store(ctx, model.Refusal{Pod: e.Pod, At: time.Now().UTC(), Ring: d.ring, Reason: d.Text,
			Enforced: d.Outcome == Refused, Deletion: e.Deletion})
	}
}

// store keeps a refusal for ringctl status, in the background. It replaces one that still waits, so that a burst causes
// few writes. The caller holds the lock.
func (r *recorder) store(ctx context.Context, refusal model.Refusal) {
	waits := r.refusal != nil
	r.refusal = &refusal
	if waits {
		return
	}
	r.sending.Go(func() {
		r.storing.Lock()
		defer r.storing.Unlock()
		r.mu.Lock()
		last := *r.refusal
		r.refusal = nil
		r.mu.Unlock()
		if err := r.cfg.Kubernetes.StoreRefusal(context.WithoutCancel(ctx), last); err != nil {
			r.cfg.Log.Warn("ringctl status will not show a refusal", "pod", last.Pod, "error", err)
		}
	})
}

func (r *recorder) forgetting(ctx context.Context, id string, outcome forgetOutcome, text string) {
	r.cfg.Log.Info("forget", "instance", id, "outcome", outcome, "reason", text)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.forgets.WithLabelValues(string(outcome)).Inc()
	r.send(ctx, kube.PodEvent{Pod: id, Reason: forgetReasons[outcome], Warning: outcome == forgetSkipped,
		OncePer: forgetInterval}, text)
}

// rollout records a step of a rollout. Polls repeat each few seconds, so only those that send an event are logged.
func (r *recorder) rollout(ctx context.Context, pod kube.PodState, reason, text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.send(ctx, kube.PodEvent{Pod: pod.Name, UID: pod.UID, Reason: reason, OncePer: eventInterval}, text) {
		r.cfg.Log.Info("rollout", "pod", pod.Name, "outcome", reason, "reason", text)
	}
}

// handover records a turn of a handover. Both replicas may make it.
func (r *recorder) handover(ctx context.Context, h *model.Handover, reason, text string) {
	r.cfg.Log.Info("handover", "pod", h.Pod, "outcome", reason, "reason", text)
	r.mu.Lock()
	defer r.mu.Unlock()
	warning := reason == queriesIncomplete || reason == uploadNotConfirmed
	r.send(ctx, kube.PodEvent{Pod: h.Pod, UID: h.UID, Reason: reason, Warning: warning, OncePer: eventInterval}, text)
}

// send creates an event in the background, so that no response waits for it. It returns false for a repetition, which
// it leaves out. The caller holds the lock.
func (r *recorder) send(ctx context.Context, e kube.PodEvent, message string) bool {
	maps.DeleteFunc(r.sent, func(_ kube.PodEvent, at time.Time) bool { return time.Since(at) > eventInterval })
	if _, recent := r.sent[e]; recent {
		return false
	}
	r.sent[e] = time.Now()
	e.Source = r.cfg.Name
	e.Message = message
	r.sending.Go(func() {
		if err := r.cfg.Kubernetes.Record(context.WithoutCancel(ctx), e); err != nil {
			r.cfg.Log.Warn("event lost", "pod", e.Pod, "error", err)
		}
	})
	return true
}

// WriteMetrics writes the metrics of the guard in the text format of Prometheus.
func (g *Guard) WriteMetrics(w io.Writer) {
	families, _ := g.record.metrics.Gather() // counters and gauges cannot fail
	for _, family := range families {
		_, _ = expfmt.MetricFamilyToText(w, family) // the scraper has gone
	}
}
