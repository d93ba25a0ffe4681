package checksum

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"
)

// eachFlip calls f with a copy of b for each of its bits, in which that bit is flipped.
func eachFlip(b []byte, f func(bit int, damaged []byte)) {
	for bit := range 8 * len(b) {
		damaged := bytes.Clone(b)
		damaged[bit/8] ^= 1 << (bit % 8)
		f(bit, damaged)
	}
}

func TestNoFlippedBitChangesJSON(t *testing.T) {
	type document struct {
		Name   string
		Counts []int
	}
	const plain = `{"Name":"shop","Counts":[1,20,300]}`
	want := document{"shop", []int{1, 20, 300}}
	stored := append(AddToJSON([]byte(plain)), '\n')
	for _, sound := range [][]byte{stored, []byte(plain), []byte("{}")} {
		if err := CheckJSON(sound); err != nil || !json.Valid(sound) {
			t.Fatalf("%s: got %v, want valid JSON and no error", sound, err)
		}
	}
	eachFlip(stored, func(bit int, damaged []byte) {
		var got document
		if CheckJSON(damaged) == nil && json.Unmarshal(damaged, &got) == nil && !reflect.DeepEqual(got, want) {
			t.Errorf("bit %d: got %+v, want an error or %+v", bit, got, want)
		}
	})
}

func TestNoFlippedBitChangesProto(t *testing.T) {
	want := []byte("\x0a\x0ca short text")
	stored := AddToProto(bytes.Clone(want))
	for _, sound := range [][]byte{stored, want} {
		if got, err := CutProto(sound); err != nil || !bytes.Equal(got, want) {
			t.Fatalf("got %q, %v, want %q", got, err, want)
		}
	}
	eachFlip(stored, func(bit int, damaged []byte) {
		if got, err := CutProto(damaged); err == nil && !bytes.HasPrefix(got, want) {
			t.Errorf("bit %d: got %q, want an error or %q", bit, got, want)
		}
	})
}
