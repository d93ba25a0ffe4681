package lifecycle

import (
	"errors"
	"fmt"
	"net/http"
	"sync"
)

// Readiness collects the readiness checks of the components.
type Readiness struct {
	mu       sync.Mutex
	checks   []readyCheck
	catchUps []readyCheck
	warnings []readyCheck
	draining bool
}

type readyCheck struct {
	name  string
	check func() error
}

// Add adds a check that must pass for the process to be ready.
func (r *Readiness) Add(name string, check func() error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.checks = append(r.checks, readyCheck{name, check})
}

// AddCatchUp adds a check that must pass for the process to be ready, although it serves requests before. Such a check
// holds up a rollout.
func (r *Readiness) AddCatchUp(name string, check func() error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.catchUps = append(r.catchUps, readyCheck{name, check})
}

// AddWarning adds a check whose failure appears in the response, while the process stays ready.
func (r *Readiness) AddWarning(name string, check func() error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.warnings = append(r.warnings, readyCheck{name, check})
}

// Drain makes the process unready for good.
func (r *Readiness) Drain() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.draining = true
}

// Stopping reports whether [Readiness.Drain] was called.
func (r *Readiness) Stopping() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.draining
}

// Err returns nil if the process is ready, and otherwise the reason.
func (r *Readiness) Err() error {
	_, err := r.State()
	return err
}

// State is [Readiness.Err], and also reports whether only checks of [Readiness.AddCatchUp] fail.
func (r *Readiness) State() (isCatchingUp bool, _ error) {
	r.mu.Lock()
	checks, draining := r.checks, r.draining
	catchUps := r.catchUps
	r.mu.Unlock()
	if draining {
		return false, errors.New("application is stopping")
	}
	failed := runChecks(checks)
	behind := runChecks(catchUps)
	return failed == nil && behind != nil, errors.Join(failed, behind)
}

func runChecks(checks []readyCheck) error {
	var all error
	for _, c := range checks {
		if err := c.check(); err != nil {
			all = errors.Join(all, fmt.Errorf("%s: %w", c.name, err))
		}
	}
	return all
}

// Respond writes the page /ready. visible returns the part of a reason that the caller may see.
func (r *Readiness) Respond(w http.ResponseWriter, visible func(message string) string) {
	if err := r.Err(); err != nil {
		http.Error(w, "not ready: "+visible(err.Error()), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "ready")
	r.mu.Lock()
	warnings := r.warnings
	r.mu.Unlock()
	if err := runChecks(warnings); err != nil {
		fmt.Fprintln(w, "warning:", visible(err.Error()))
	}
}
