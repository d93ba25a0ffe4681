package trace

import (
	"bytes"
	"errors"
	"io"
	"testing"
)

func TestStreamJSON(t *testing.T) {
	for seed := range uint64(60) {
		raw := newGen(seed).request(20)
		want, err := AppendJSON(nil, raw, JSONOptions{})
		if err != nil {
			t.Fatal(err)
		}
		var sent []byte
		rest, err := StreamJSON(nil, raw, JSONOptions{}, func(b []byte) ([]byte, error) {
			sent = append(sent, b...)
			return b[:0], nil
		})
		if got := bytes.Join([][]byte{sent, rest}, nil); err != nil || !bytes.Equal(got, want) {
			t.Fatalf("seed %d: got %s and %v, want %s", seed, got, err, want)
		}
		calls := 0
		_, err = StreamJSON(nil, raw, JSONOptions{}, func([]byte) ([]byte, error) {
			calls++
			return nil, io.ErrClosedPipe
		})
		if len(sent) > 0 && (calls != 1 || !errors.Is(err, io.ErrClosedPipe)) {
			t.Fatalf("seed %d: got %v after %d calls, want the error of the first", seed, err, calls)
		}
	}
}
