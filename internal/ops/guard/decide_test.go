package guard

import (
	"testing"

	"github.com/ringctl/ringctl/internal/ops/kube"
)

func TestRequestsThatNeedNoRing(t *testing.T) {
	running := kube.PodState{Running: true}
	annotated := kube.PodState{Running: true, Annotations: map[string]string{overrideAnnotation: overrideValue}}
	deletion := Eviction{Deletion: true}
	for name, c := range map[string]struct {
		subject subject
		request Eviction
		want    Cause // "" if the rings decide
	}{
		"a node drain":          {subject{pod: running, found: true, mode: Enforcing}, Eviction{}, ""},
		"a pod of another app":  {subject{mode: Enforcing}, Eviction{}, NoRing},
		"a pod that has ended":  {subject{found: true, mode: Enforcing}, Eviction{}, Dead},
		"a pod in a crash loop": {subject{pod: kube.PodState{Restarting: true}, found: true, mode: Enforcing}, deletion, ""},
		"a preemption":          {subject{pod: kube.PodState{Running: true, Disrupted: true}, found: true}, deletion, Unwanted},
		"helm uninstall":        {subject{pod: running, found: true, isUnwanted: true, mode: Enforcing}, deletion, Unwanted},
		"a drained scale-down": {
			subject{pod: running, found: true, isUnwanted: true, isFinal: true, mode: Enforcing}, deletion, "",
		},
		"an unchecked deletion":   {subject{pod: running, found: true, mode: Ignoring}, deletion, NoRing},
		"an operator's exception": {subject{pod: annotated, found: true, mode: Enforcing}, Eviction{}, Overridden},
	} {
		got, decided := c.subject.decideWithoutRings(c.request)
		if got.Cause != c.want || decided != (c.want != "") {
			t.Errorf("%s: got %q, decided: %t; want %q", name, got.Cause, decided, c.want)
		}
	}
}
