package gap

import (
	"errors"
	"fmt"
	"slices"
	"testing"
)

func TestSummary(t *testing.T) {
	refused := errors.New("connection refused")
	var gaps []Gap
	for i := range 5 {
		g := FromError(Unreadable, fmt.Sprint("block ", i), fmt.Errorf("read: %w", refused))
		gaps = append(gaps, g, g, New(Unreachable, "partition %d: no owner answers; see: ringctl partitions", i))
	}
	want := []string{
		"block 0: read: connection refused", "partition 0: no owner answers; see: ringctl partitions",
		"block 1: read: connection refused", "partition 1: no owner answers; see: ringctl partitions",
		"block 2: read: connection refused", "partition 2: no owner answers; see: ringctl partitions",
		"2 more: connection refused", "2 more: nodes do not respond",
	}
	if got := Summary(gaps); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSummaryOfDifferentCausesIsBounded(t *testing.T) {
	var gaps []Gap
	for i := range 1000 {
		gaps = append(gaps, FromError(Unreadable, "", fmt.Errorf("object %d is throttled", i)))
	}
	got := Summary(append(gaps, New(Limit, "a limit")))
	want := []string{"object 19 is throttled", "a limit", "980 more: data cannot be read"}
	if len(got) != 22 || !slices.Equal(got[19:], want) {
		t.Errorf("got %q, want 22 texts that end with %q", got, want)
	}
}

func TestErrorKeepsItsCode(t *testing.T) {
	got := FromError(Unreachable, "replica 1", fmt.Errorf("confirm: %w", New(OtherView, "another ring")))
	if want := (Gap{Code: OtherView, Text: "replica 1: confirm: another ring"}); got != want {
		t.Errorf("got %#v, want %#v", got, want)
	}
}
