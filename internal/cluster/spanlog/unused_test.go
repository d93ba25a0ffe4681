package spanlog

import (
	"testing"
	"time"
)

func TestNothingToReadNeedsEvidence(t *testing.T) {
	c, built := open(t, broker(t)), time.Now()
	expect := func(what string, partition int32, builtBefore time.Time, want bool) {
		t.Helper()
		if got := c.NothingToRead(t.Context(), partition, builtBefore); got != want {
			t.Errorf("%s: got %t, want %t", what, got, want)
		}
	}
	expect("a partition that the topic lacks", 4, built, true)
	expect("an empty partition", 1, built, true)
	write(t, c, 1, "a", "one")
	expect("a record that is in no block", 1, built, false)
	build(t, c, 1, 1, built)
	expect("a record in a block that queriers may not know", 1, built.Add(-time.Second), false)
	expect("a record in an older block", 1, built, true)
	write(t, c, 1, "a", "two")
	expect("a record behind the blocks", 1, built, false)

	cfg := c.cfg
	cfg.Topic += "-missing"
	other, err := alone().Open(cfg, c.log)
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	if other.NothingToRead(t.Context(), 1, built) {
		t.Error("a missing topic: got true, want false, because its name may be wrong")
	}
}
