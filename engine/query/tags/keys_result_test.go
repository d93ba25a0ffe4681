package tags

import (
	"fmt"
	"testing"

	"github.com/ringctl/ringctl/engine/columnar"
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
