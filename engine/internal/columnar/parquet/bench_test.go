package parquet

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/parquet-go/parquet-go"
)

// benchSpan is a row for parquet-go.
type benchSpan struct {
	TraceID  [16]byte `parquet:"trace_id,dict,zstd"`
	SpanID   int64    `parquet:"span_id,plain"`
	Start    int64    `parquet:"start,delta,zstd"`
	Duration int64    `parquet:"duration,delta,zstd"`
	Kind     int32    `parquet:"kind,dict,zstd"`
	Name     string   `parquet:"name,dict,zstd"`
	Method   string   `parquet:"method,optional,dict,zstd"`
	Route    string   `parquet:"route,optional,dict,zstd"`
	Status   int64    `parquet:"status,optional,dict,zstd"`
	Host     string   `parquet:"host,optional,dict,zstd"`
}

func benchSpans(n int) []benchSpan {
	rng := rand.New(rand.NewPCG(1, 2))
	out := make([]benchSpan, n)
	for i := range out {
		s := &out[i]
		binary.BigEndian.PutUint64(s.TraceID[:], uint64(i/12)*0x9E3779B97F4A7C15)
		s.SpanID, s.Start, s.Duration = int64(rng.Uint64()), int64(i)*1000+rng.Int64N(1000), rng.Int64N(1e8)
		s.Kind, s.Name = int32(rng.IntN(5)), fmt.Sprintf("operation-%d", rng.IntN(200))
		if rng.IntN(3) == 0 {
			s.Method, s.Route, s.Status = "GET", fmt.Sprintf("/api/v1/resource/%d", rng.IntN(50)), int64(200+rng.IntN(5))
		}
		s.Host = fmt.Sprintf("host-%d", rng.IntN(30))
	}
	return out
}

// benchColumns converts rows to columns whose strings are dictionary codes, as
// replicas hold them.
func benchColumns(spans []benchSpan) ([]Leaf, []Chunk) {
	ids, dicts := new(Interner), [4]Interner{}
	leaves := []Leaf{{Name: "trace_id", Kind: Fixed16}, {Name: "span_id", Kind: Int64, Hint: Raw}, {Name: "start", Kind: Int64, Hint: Delta},
		{Name: "duration", Kind: Int64, Hint: Delta}, {Name: "kind", Kind: Int32}, {Name: "name", Kind: String}, {Name: "method", Kind: String, Optional: true},
		{Name: "route", Kind: String, Optional: true}, {Name: "status", Kind: Int64, Optional: true}, {Name: "host", Kind: String, Optional: true}}
	c := make([]Chunk, len(leaves))
	c[0].Dict = &ids.Dict
	for i, n := range []int{5, 6, 7, 9} {
		c[n].Dict = &dicts[i].Dict
	}
	c[8].Rows = []uint32{}
	for i := range spans {
		s := &spans[i]
		c[0].Codes = append(c[0].Codes, ids.Code(s.TraceID[:]))
		c[1].Ints, c[2].Ints = append(c[1].Ints, s.SpanID), append(c[2].Ints, s.Start)
		c[3].Ints, c[4].Ints = append(c[3].Ints, s.Duration), append(c[4].Ints, int64(s.Kind))
		for k, v := range []string{s.Name, s.Method, s.Route, s.Host} {
			code := uint32(0)
			if v != "" {
				code = dicts[k].Code([]byte(v))
			}
			n := []int{5, 6, 7, 9}[k]
			c[n].Codes = append(c[n].Codes, code)
		}
		if s.Status != 0 {
			c[8].Rows, c[8].Ints = append(c[8].Rows, uint32(i)), append(c[8].Ints, s.Status)
		}
	}
	return leaves, c
}

// BenchmarkWrite compares this package with parquet-go for the same spans. It
// justifies the hand-written encoder.
func BenchmarkWrite(b *testing.B) {
	const rows = 1 << 16
	spans := benchSpans(rows)
	report := func(b *testing.B, size int) {
		b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/rows, "ns/span")
		b.ReportMetric(float64(size)/rows, "bytes/span")
	}
	b.Run("writer=columns", func(b *testing.B) {
		leaves, chunks := benchColumns(spans)
		enc, err := NewEncoder(1)
		if err != nil {
			b.Fatal(err)
		}
		defer enc.Close()
		var out bytes.Buffer
		var g Group
		for b.Loop() {
			out.Reset()
			w := NewWriter(&out, enc)
			g.Reset(rows)
			for i, l := range leaves {
				w.AddLeaf(l)
				if err := enc.Encode(&g, i, w.Leaf(i), chunks[i]); err != nil {
					b.Fatal(err)
				}
			}
			if err := w.AddGroup(&g); err != nil {
				b.Fatal(err)
			}
			if _, err := w.Close(); err != nil {
				b.Fatal(err)
			}
		}
		report(b, out.Len())
	})
	b.Run("writer=parquet-go", func(b *testing.B) {
		var out bytes.Buffer
		w := parquet.NewGenericWriter[benchSpan](&out)
		for b.Loop() {
			out.Reset()
			w.Reset(&out)
			if _, err := w.Write(spans); err != nil {
				b.Fatal(err)
			}
			if err := w.Close(); err != nil {
				b.Fatal(err)
			}
		}
		report(b, out.Len())
	})
}
