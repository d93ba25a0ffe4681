package tenant

import (
	"slices"
	"strconv"
	"testing"
	"time"
)

func TestAdmission(t *testing.T) {
	var forgotten []string
	a := Admission{Max: 2, Forget: func(id string) { forgotten = append(forgotten, id) }}
	now := time.Unix(0, 0)
	for _, step := range []struct {
		id    string
		after time.Duration
		want  bool
	}{
		{"a", 0, true},
		{"b", 0, true},
		{"c", 0, false},
		{"a", time.Hour, true},
		{"c", time.Minute, true}, // instead of b
		{"b", 0, false},
	} {
		now = now.Add(step.after)
		if got := a.Admit(step.id, now); got != step.want {
			t.Errorf("%s at %s: %t", step.id, now.UTC().Format(time.TimeOnly), got)
		}
	}
	if !slices.Equal(forgotten, []string{"b"}) {
		t.Errorf("forgotten: %v", forgotten)
	}
}

func TestAdmissionWithoutLimit(t *testing.T) {
	var a Admission
	for i := range 10_000 {
		if !a.Admit(strconv.Itoa(i), time.Time{}) {
			t.Fatal(i)
		}
	}
	if a.used != nil {
		t.Error("tenants are counted without a limit")
	}
}
