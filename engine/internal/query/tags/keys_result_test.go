package tags

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
)

func TestManyKeysOfOneScopeLeaveRoomForTheOthers(t *testing.T) {
	for maxBytes, want := range map[int]string{
		1:  "[] true",
		2:  "[{span [s1]}] true",
		9:  "[{span [s1 s2]} {resource [r1 r2]}] true",
		10: "[{span [s1 s2 s3]} {resource [r1 r2]}] true",
		12: "[{span [s1 s2 s3 s4]} {resource [r1 r2]}] false",
	} {
		r := Result{MaxBytes: maxBytes}
		r.Merge(&Result{Scopes: []ScopeTags{
			{columnar.ScopeResource, []string{"r2", "r1"}}, {columnar.ScopeSpan, []string{"s4", "s3", "s2", "s1"}},
		}})
		if got := fmt.Sprint(r.Scopes, r.Cut); got != want {
			t.Errorf("%d bytes: got %s, want %s", maxBytes, got, want)
		}
	}
}

func TestKeysWithIDsAreLeftOutFirst(t *testing.T) {
	parts := [][]string{
		{"cart.item.8f31c2d9", "user.id", "a.123456.total"}, {"file.sha256", "k8s.pod.name", "user.id"}, {"http.route"},
	}
	for _, c := range []struct {
		limit, maxBytes int
		want            string
	}{
		{2, 0, "[http.route k8s.pod.name]"},
		{4, 0, "[file.sha256 http.route k8s.pod.name user.id]"},
		{0, 30, "[http.route k8s.pod.name user.id]"},
		{0, 60, "[cart.item.8f31c2d9 file.sha256 http.route k8s.pod.name user.id]"},
	} {
		r := Result{Limit: c.limit, MaxBytes: c.maxBytes}
		for _, keys := range parts {
			r.Merge(&Result{Scopes: []ScopeTags{{columnar.ScopeSpan, slices.Clone(keys)}}})
		}
		if got := fmt.Sprint(r.Scopes[0].Tags); got != c.want {
			t.Errorf("%d keys, %d bytes: got %s, want %s", c.limit, c.maxBytes, got, c.want)
		}
	}
}

func TestKeysOfDataWithoutDigitsAreLeftOutFirst(t *testing.T) {
	for _, data := range []string{strings.Repeat("SELECT name FROM users; ", 12), "cart.deadbeefcafe"} {
		r := Result{Limit: 2}
		r.Merge(&Result{Scopes: []ScopeTags{{columnar.ScopeSpan, []string{data, "file.sha256", "http.route"}}}})
		if got, want := fmt.Sprint(r.Scopes[0].Tags), "[file.sha256 http.route]"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
