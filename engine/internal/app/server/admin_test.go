package server

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestLogLevelCanChange(t *testing.T) {
	level := new(slog.LevelVar)
	h := logLevelHandler(level, slog.New(slog.DiscardHandler))
	request := func(method, query string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(method, "/log_level"+query, http.NoBody))
		return w
	}
	if w := request(http.MethodPost, "?log_level=debug"); w.Code != http.StatusOK || level.Level() != slog.LevelDebug {
		t.Errorf("%d %s", w.Code, w.Body)
	}
	w := request(http.MethodPost, "?log_level=all")
	if w.Code != http.StatusBadRequest || level.Level() != slog.LevelDebug {
		t.Errorf("%d %s", w.Code, w.Body)
	}
	if w := request(http.MethodGet, "?log_level=error"); w.Body.String() != "log_level: debug\n" {
		t.Errorf("%s", w.Body)
	}
	if w := request(http.MethodDelete, ""); w.Code != http.StatusMethodNotAllowed {
		t.Errorf("%d", w.Code)
	}
}
