package transport

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestALoginGoesOnlyToItsHost(t *testing.T) {
	echo := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, password, _ := r.BasicAuth()
		fmt.Fprint(w, password)
	})
	own, other := httptest.NewServer(echo), httptest.NewServer(echo)
	defer own.Close()
	defer other.Close()
	n := &Network{HTTP: own.Client()}
	if got := n.TakeLogins([]string{strings.Replace(own.URL, "//", "//ann:plum@", 1)}); got[0] != own.URL {
		t.Errorf("got the URL %s, want %s", got[0], own.URL)
	}
	for base, want := range map[string]string{own.URL: "plum", other.URL: ""} {
		if got, err := n.Get(t.Context(), base+"/ready"); err != nil || string(got) != want {
			t.Errorf("%s got the password %q (%v), want %q", base, got, err, want)
		}
	}
}
