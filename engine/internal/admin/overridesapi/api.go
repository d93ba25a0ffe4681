package overridesapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// Config configures an [API].
type Config struct {
	MultiTenant bool
	// Operator returns the limits that the operator has set, without the settings of tenants.
	Operator func() *tenant.Overrides
	// Forwarders lists the names of the forwarders that a tenant may choose.
	Forwarders []string
	// CheckConflicts refuses the first settings of a tenant if they contain limits that the operator has set for it.
	CheckConflicts bool
}

// API serves /api/overrides.
type API struct {
	cfg   Config
	store *Store
}

// New returns a handler for the settings in a store.
func New(cfg Config, store *Store) *API { return &API{cfg: cfg, store: store} }

// httpError is an error with a status for the client.
type httpError struct {
	status int
	error
}

func fail(status int, format string, args ...any) error {
	return httpError{status, fmt.Errorf(format, args...)}
}

// ServeHTTP reads (GET), replaces (POST), changes (PATCH) or removes (DELETE) the settings of the tenant in X-Scope-OrgID. The
// header ETag contains their version. POST and DELETE need the version that they replace in If-Match, 0 if there is none.
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	err := a.serve(w, r)
	var known httpError
	switch {
	case err == nil:
	case errors.As(err, &known):
		http.Error(w, err.Error(), known.status)
	case errors.Is(err, bucket.ErrNotFound):
		http.Error(w, "the tenant has no overrides of its own", http.StatusNotFound)
	case errors.Is(err, errClaimed):
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	case errors.Is(err, errVersion):
		http.Error(w, err.Error(), http.StatusPreconditionFailed)
	default:
		a.store.log.Error("user-configurable overrides", "method", r.Method, "err", err)
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func (a *API) serve(w http.ResponseWriter, r *http.Request) error {
	id := tenant.Default
	if a.cfg.MultiTenant {
		if id = r.Header.Get("X-Scope-OrgID"); id == "" {
			return fail(http.StatusUnauthorized, "no org id: set the X-Scope-OrgID header to the tenant")
		}
		var err error
		if id, err = tenant.One(id); err != nil {
			return httpError{http.StatusBadRequest, err}
		}
	}
	switch r.Method {
	case http.MethodGet, http.MethodHead:
		return a.read(w, r, id)
	case http.MethodPost, http.MethodPatch, http.MethodDelete:
		return a.write(w, r, id)
	}
	w.Header().Set("Allow", "GET, HEAD, POST, PATCH, DELETE")
	return fail(http.StatusMethodNotAllowed, "use GET, POST, PATCH or DELETE")
}

func (a *API) read(w http.ResponseWriter, r *http.Request, id string) error {
	settings, version, err := a.store.get(r.Context(), id)
	switch scope := r.URL.Query().Get("scope"); scope {
	case "", "api":
	case "merged":
		if errors.Is(err, bucket.ErrNotFound) {
			version, err = noVersion, nil
		}
		if err == nil {
			var limits tenant.Limits
			if limits, err = settings.Over(a.cfg.Operator().For(id)); err == nil {
				settings, err = tenant.SettingsOf(limits)
			}
		}
	default:
		return fail(http.StatusBadRequest, "unknown scope %q; use api or merged", scope)
	}
	if err != nil {
		return err
	}
	return send(w, settings, version)
}

func send(w http.ResponseWriter, settings tenant.Settings, version string) error {
	text, err := json.Marshal(settings)
	if err != nil {
		return err
	}
	w.Header().Set("ETag", version)
	w.Header().Set("Content-Type", "application/json")
	w.Write(text) //nolint:errcheck // the client has left
	return nil
}

func (a *API) write(w http.ResponseWriter, r *http.Request, id string) error {
	expected := strings.Trim(r.Header.Get("If-Match"), `"`)
	if expected == "" && r.Method != http.MethodPatch {
		return fail(http.StatusPreconditionRequired, "must specify If-Match header: the ETag of the overrides to replace, or 0 if there are none")
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxDocument))
	if err != nil {
		return httpError{http.StatusBadRequest, err}
	}
	edit := func(old tenant.Settings, version string) (tenant.Settings, error) {
		if expected != "" && expected != version {
			return nil, errVersion
		}
		if r.Method == http.MethodDelete {
			if version == noVersion {
				return nil, bucket.ErrNotFound
			}
			return nil, nil
		}
		changed, err := edited(r.Method, old, body)
		if err == nil {
			err = a.check(r, id, version, changed)
		}
		return changed, err
	}
	settings, version, err := a.store.change(r.Context(), id, r.Method == http.MethodPatch, edit)
	if err != nil {
		return err
	}
	a.store.log.Info("a tenant changed its overrides", "tenant", id, "method", r.Method, "version", version)
	if r.Method == http.MethodPatch {
		return send(w, settings, version)
	}
	w.Header().Set("ETag", version)
	return nil
}

// edited returns the settings after a request with body.
func edited(method string, old tenant.Settings, body []byte) (tenant.Settings, error) {
	if method == http.MethodPatch {
		var patch map[string]any
		if err := json.Unmarshal(body, &patch); err != nil {
			return nil, fail(http.StatusBadRequest, "not a JSON merge patch: %w", err)
		}
		text, err := json.Marshal(old.Patch(patch))
		if err != nil {
			return nil, err
		}
		body = text
	}
	settings, err := tenant.ParseSettings(body)
	if err != nil {
		return nil, httpError{http.StatusBadRequest, err}
	}
	return settings, nil
}

// check reports values that are not valid, and conflicts with the limits of the operator.
func (a *API) check(r *http.Request, id, version string, settings tenant.Settings) error {
	operator := a.cfg.Operator()
	if _, err := settings.Over(operator.For(id)); err != nil {
		return httpError{http.StatusBadRequest, err}
	}
	chosen, _ := settings["forwarders"].([]any)
	for _, name := range chosen {
		if !slices.Contains(a.cfg.Forwarders, fmt.Sprint(name)) {
			return fail(http.StatusBadRequest, "forwarders: %v is not configured", name)
		}
	}
	if !a.cfg.CheckConflicts || version != noVersion || r.URL.Query().Get("skip-conflicting-overrides-check") == "true" {
		return nil
	}
	keys, err := settings.Conflicts(operator.For(id), operator.Defaults())
	if err == nil && len(keys) > 0 {
		return fail(http.StatusBadRequest, "the operator has set %s for this tenant; add ?skip-conflicting-overrides-check=true to replace it", strings.Join(keys, ", "))
	}
	return err
}
