package panics

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func TestRecover(t *testing.T) {
	f := func() (err error) {
		defer Recover(&err)
		panic("index out of range")
	}
	if err := f(); status.Code(err) != codes.Internal || !strings.HasPrefix(err.Error(), "internal error: index out of range at panics_test.go:") {
		t.Errorf("%v", err)
	}
}

func TestHandler(t *testing.T) {
	serve := func(h http.HandlerFunc) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		Handler(h).ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/", nil))
		return w
	}
	if w := serve(func(http.ResponseWriter, *http.Request) { panic("x") }); w.Code != http.StatusInternalServerError {
		t.Errorf("status %d", w.Code)
	}
	if w := serve(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusTeapot) }); w.Code != http.StatusTeapot {
		t.Errorf("status %d", w.Code)
	}
	defer func() {
		if err, ok := recover().(error); !ok || !errors.Is(err, http.ErrAbortHandler) {
			t.Errorf("an aborted handler must abort the connection, not %v", err)
		}
	}()
	serve(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
}
