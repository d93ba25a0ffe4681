package trace

import (
	"math/rand/v2"
	"testing"
	"unicode/utf8"
)

// Short elements take shortcuts. Written with a length of two bytes, the same elements take the general way.
func TestShortcutsOfArraysChangeNothing(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	values := []Value{
		DoubleValue(0), DoubleValue(-1.5), IntValue(0), IntValue(-7), BoolValue(true), {},
		StringValue(nil), StringValue([]byte("1234567")), StringValue([]byte("größe")), StringValue([]byte("\xff")),
	}
	for range 2000 {
		var short, long []byte
		wantUTF8 := true
		for range r.IntN(6) {
			v := &values[r.IntN(len(values))]
			element := AppendValue(nil, v)
			if r.IntN(20) == 0 && len(element) > 0 {
				element = element[:len(element)-1]
			}
			wantUTF8 = wantUTF8 && utf8.Valid(v.Bytes)
			short = append(append(short, 1<<3|wireBytes, byte(len(element))), element...)
			long = append(append(long, 1<<3|wireBytes, byte(len(element))|0x80, 0), element...)
		}
		isUTF8, bad := check(short, msgArrayValue, 1)
		if _, want := check(long, msgArrayValue, 1); (bad == nil) != (want == nil) {
			t.Fatalf("%x: got the error %v, want %v", short, bad, want)
		}
		if bad != nil {
			continue
		}
		if got, want := hashArray(short, 1), hashArray(long, 1); got != want || isUTF8 != wantUTF8 {
			t.Fatalf("%x: got the hash %x and UTF-8 %v, want %x and %v", short, got, isUTF8, want, wantUTF8)
		}
	}
}
