package overridesapi

import (
	"bytes"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/tenant"
)

const someSettings = `{"metrics_generator":{"collection_interval":"30s"}}`

// storedSettings is an API that has stored someSettings in a file.
type storedSettings struct {
	api  *API
	file string
	log  bytes.Buffer
}

func newStoredSettings(t *testing.T) *storedSettings {
	t.Helper()
	dir := t.TempDir()
	s := &storedSettings{file: filepath.Join(dir, folder, tenant.Default, document)}
	store := openStore(t, dir, func(map[string]tenant.Settings) {})
	store.log = slog.New(slog.NewTextHandler(&s.log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	s.api = New(Config{Operator: func() *tenant.Overrides { return tenant.NewOverrides(tenant.DefaultLimits()) }}, store)
	if w := s.call(http.MethodPost, noVersion, someSettings); w.Code != http.StatusOK {
		t.Fatalf("POST: got %d %s, want 200", w.Code, w.Body)
	}
	return s
}

func (s *storedSettings) call(method, version, body string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(method, "/api/overrides", strings.NewReader(body)), httptest.NewRecorder()
	r.Header.Set("If-Match", version)
	s.api.ServeHTTP(w, r)
	return w
}

func TestNoFlippedBitChangesSettingsSilently(t *testing.T) {
	s := newStoredSettings(t)
	sound, err := os.ReadFile(s.file)
	if err != nil {
		t.Fatal(err)
	}
	if w := s.call(http.MethodGet, "", ""); w.Body.String() != someSettings || s.log.Len() > 0 {
		t.Fatalf("without damage: got %s and the log %q, want %s and no log", w.Body, &s.log, someSettings)
	}
	for bit := range 8 * len(sound) {
		damaged := bytes.Clone(sound)
		damaged[bit/8] ^= 1 << (bit % 8)
		if err := os.WriteFile(s.file, damaged, 0o600); err != nil {
			t.Fatal(err)
		}
		s.log.Reset()
		if w := s.call(http.MethodGet, "", ""); w.Body.String() != someSettings && s.log.Len() == 0 {
			t.Errorf("bit %d: got %d %s, want the stored settings, an error or a warning", bit, w.Code, w.Body)
		}
	}
}

func TestInvalidSettingsCanBeReplaced(t *testing.T) {
	for method, want := range map[string]int{http.MethodPost: 200, http.MethodDelete: 200, http.MethodPatch: 500} {
		s := newStoredSettings(t)
		if err := os.WriteFile(s.file, []byte(someSettings[1:]), 0o600); err != nil {
			t.Fatal(err)
		}
		refusal := s.call(http.MethodGet, "", "").Body.String()
		version := regexp.MustCompile(`If-Match: (\w+)`).FindStringSubmatch(refusal)
		if version == nil {
			t.Fatalf("GET: got %q, want an error that names the version", refusal)
		}
		if w := s.call(method, version[1], someSettings); w.Code != want {
			t.Errorf("%s: got %d %s, want %d", method, w.Code, w.Body, want)
		}
	}
}
