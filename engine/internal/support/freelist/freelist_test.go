package freelist

import (
	"runtime"
	"testing"
	"weak"
)

func TestAValueIsReusedByOneCallerAtATime(t *testing.T) {
	var l List[int]
	first := l.Get()
	l.Put(first)
	if again, other := l.Get(), l.Get(); again != first || other == first {
		t.Errorf("got %p and %p, want %p and a new value", again, other, first)
	}
}

func TestTheFirstCollectionFreesTheValuesOfAnUnusedList(t *testing.T) {
	l := new(List[[1 << 10]byte])
	v := l.Get()
	l.Put(v)
	left := weak.Make(v)
	runtime.GC()
	if left.Value() != nil {
		t.Error("got a value that is still live, want it collected")
	}
}
