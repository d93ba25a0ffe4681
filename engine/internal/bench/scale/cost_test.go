package main

import (
	"errors"
	"io"
	"math"
	"testing"
	"time"

	"github.com/klauspost/compress/s2"

	"github.com/ringctl/ringctl/bench/gen"
)

func TestTheBytesOfARecordAreThoseOfAnExportWithSnappy(t *testing.T) {
	f := gen.Steady(20_000, 1, 10_000, time.Now())
	defer f.Close()
	spans, bytes := 0, 0
	for {
		r, err := f.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		spans, bytes = spans+r.Spans, bytes+len(s2.EncodeSnappy(nil, r.Body))
	}
	if got := float64(bytes) / float64(spans); math.Abs(got-recordBytes) > recordBytes/20. {
		t.Errorf("got %.0f bytes a span, want recordBytes, which is %d", got, recordBytes)
	}
}
