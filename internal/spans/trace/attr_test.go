package trace

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

// Simple attributes take shortcuts. Behind an unknown field, the same attributes take the general way. Blocks store
// the hashes, so both must agree, also on damaged input.
func TestShortcutsOfAttributesChangeNothing(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	text := func() []byte {
		length := []int{0, 1, 7, 120 + r.IntN(12), 254, 20_000}[r.IntN(6)]
		return append(bytes.Repeat([]byte("x"), length), []string{"", "", "ö", "\xff"}[r.IntN(4)]...)
	}
	read := func(keyValue []byte) string {
		message := appendBytes(nil, 1, keyValue)
		var resource Resource
		isUTF8, bad := check(message, msgResource, 0)
		if err := DecodeResource(message, &resource); err != nil || bad != nil {
			return fmt.Sprint("malformed: ", err != nil, bad != nil)
		}
		a := &resource.Attrs[0]
		return fmt.Sprintf("UTF-8 %v, hash %x, %v %d, %s = %s",
			isUTF8, hashMessage(message, msgResource, 1), a.Value.Kind, a.Value.Int, a.Key, a.Value.Bytes)
	}
	for range 20_000 {
		values := []Value{StringValue(text()), IntValue(int64(r.Uint64()) >> r.IntN(64)), BoolValue(true), {}}
		values = append(values, BoolValue(false), DoubleValue(r.NormFloat64()))
		key := appendBytes(nil, 1, text())
		simple := appendBytes(key, 2, AppendValue(nil, &values[r.IntN(len(values))]))
		switch at := min(len(key)+r.IntN(7), len(simple)-1); r.IntN(4) {
		case 0:
			simple[at] ^= 1 << r.IntN(8)
		case 1:
			simple = slices.Insert(simple, at, byte(r.Uint32()))
		}
		if got, want := read(simple), read(append([]byte{15 << 3, 0}, simple...)); got != want {
			t.Fatalf("%.300x: got %.300q, want %.300q", simple, got, want)
		}
	}
}

// Fields with a tag of one byte take shortcuts. With a needless second byte, the same fields take the general way.
func TestShortcutsOfFieldsChangeNothing(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	text := func() []byte {
		start := bytes.Repeat([]byte("x"), []int{0, 8, 16, 126, 300}[r.IntN(5)])
		return append(start, []string{"", "", "ö", "\xff"}[r.IntN(4)]...)
	}
	read := func(b []byte, m msgID) string {
		isUTF8, bad := check(b, m, 0)
		if other := checkStructure(b, m); (other == nil) != (bad == nil) {
			t.Fatalf("%x: got the error %v without its text, want %v", b, other, bad)
		}
		if bad != nil {
			return "malformed"
		}
		return fmt.Sprintf("UTF-8 %v, hash %x", isUTF8, hashMessage(b, m, 1))
	}
	for range 50_000 {
		var short, long []byte
		for range 1 + r.IntN(3) {
			num, values := 1+r.IntN(6), []Value{StringValue(text()), IntValue(300), DoubleValue(-1), BoolValue(true)}
			f := [][]byte{
				appendBytes(nil, num, text()), appendVarint(nil, num, 7), appendFixed64(nil, num, r.Uint64()|1),
				append(appendTag(nil, num, wireFixed64), make([]byte, 8)...),
				AppendAttr(nil, num, &Attr{Key: text(), Value: values[r.IntN(len(values))]}),
			}[r.IntN(5)]
			short, long = append(short, f...), append(append(long, f[0]|0x80, 0), f[1:]...)
		}
		cut, m := r.IntN(5)/4, []msgID{msgEvent, msgLink, msgScope, msgResource}[r.IntN(4)]
		if got, want := read(short[:len(short)-cut], m), read(long[:len(long)-cut], m); got != want {
			t.Fatalf("message %d, %x less %d: got %q, want %q", m, short, cut, got, want)
		}
	}
}

func TestEveryNumberButZeroIsTrue(t *testing.T) {
	for n := range 256 {
		var v Value
		err := DecodeValue([]byte{2 << 3, byte(n)}, &v)
		if isCut := n >= 0x80; (err != nil) != isCut || (!isCut && v.Int != int64(min(n, 1))) {
			t.Errorf("byte %d: got %d and %v, want %d, or an error from 128 on", n, v.Int, err, min(n, 1))
		}
	}
}
