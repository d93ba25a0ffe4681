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
	r.mu.Lock()
	checks, draining := r.checks, r.draining
	r.mu.Unlock()
	if draining {
		return errors.New("application is stopping")
	}
	return runChecks(checks)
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
