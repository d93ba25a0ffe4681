package registry

import (
	"maps"
	"math"
	"slices"

	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// HistogramConfig selects the kinds of histograms. The zero value makes classic ones.
type HistogramConfig struct {
	Native     bool    // make native histograms
	NoClassic  bool    // make no classic ones
	Factor     float64 // the most by which a native bucket is wider than the one before, above 1
	MaxBuckets int     // of a native histogram; beyond it the resolution is halved
}

// series returns how many series a histogram has in Prometheus.
func (c HistogramConfig) series(buckets int) int {
	n := 0
	if !c.NoClassic {
		n += buckets + 3 // +Inf, sum, count
	}
	if c.Native {
		n++
	}
	return n
}

// histogram counts observations. Counts are fractional because spans of a sampled trace stand for several.
type histogram struct {
	sum       float64
	counts    []float64  // by bucket; the last one is beyond all bounds
	exemplars []exemplar // of the buckets that have one, ascending: the first of the present interval, or the last known
	native    *native
	reset     int64  // see Registry.ResetCoarse; Unix nanoseconds
	fresh     uint64 // bit i: the exemplar of bucket i is of the present interval; saves reading it
}

type exemplar struct {
	trace  trace.ID
	value  float64
	time   int64 // Unix nanoseconds
	bucket int32
	old    bool // collected before: the next one replaces it
}

func newHistogram(c HistogramConfig, buckets int) *histogram {
	h := new(histogram)
	if !c.NoClassic {
		h.counts = make([]float64, buckets+1)
	}
	if c.Native {
		h.native = &native{schema: schemaOf(c.Factor), most: c.MaxBuckets, counts: map[int32]float64{}}
	}
	return h
}

func (h *histogram) observe(bounds []float64, v, weight float64, id *trace.ID, now int64) {
	i := 0
	for i < len(bounds) && v > bounds[i] {
		i++
	}
	h.sum += v * weight
	if h.counts != nil {
		h.counts[i] += weight
	}
	if h.fresh&(1<<i) == 0 {
		h.offer(exemplar{trace: *id, value: v, time: now, bucket: int32(i)})
		h.fresh |= 1 << i
	}
	if h.native != nil {
		h.native.observe(v, weight)
	}
}

// offer keeps an exemplar unless its bucket has one of the present interval.
func (h *histogram) offer(e exemplar) {
	at, found := slices.BinarySearchFunc(h.exemplars, e, func(a, b exemplar) int { return int(a.bucket - b.bucket) })
	switch {
	case !found:
		h.exemplars = slices.Insert(h.exemplars, at, e)
	case h.exemplars[at].old:
		h.exemplars[at] = e
	}
}

// native is a histogram with exponential buckets. Bucket i of schema s reaches up to 2^(i/2^s).
type native struct {
	schema int32
	most   int
	zero   float64
	counts map[int32]float64
}

const (
	minSchema, maxSchema = -4, 8
	zeroThreshold        = 1e-12 // a span without duration
)

// schemaOf returns the coarsest schema whose buckets grow by no more than factor.
func schemaOf(factor float64) int32 {
	for s := int32(minSchema); s < maxSchema; s++ {
		if math.Exp2(math.Exp2(float64(-s))) <= factor {
			return s
		}
	}
	return maxSchema
}

func (n *native) observe(v, weight float64) {
	if v <= zeroThreshold {
		n.zero += weight
		return
	}
	i := int32(math.Ceil(math.Log2(v) * math.Exp2(float64(n.schema))))
	n.counts[i] += weight
	for n.most > 0 && len(n.counts) > n.most && n.schema > minSchema {
		n.halve()
	}
}

// halve joins each two neighbouring buckets.
func (n *native) halve() {
	n.schema--
	joined := make(map[int32]float64, len(n.counts)/2+1)
	for i, c := range n.counts {
		joined[(i+1)>>1] += c
	}
	n.counts = joined
}

// write adds the native buckets to h, whose count becomes their sum.
func (n *native) write(h *dto.Histogram) {
	h.Schema, h.ZeroThreshold = proto.Int32(n.schema), proto.Float64(zeroThreshold)
	zero := uint64(math.Round(n.zero))
	h.ZeroCount = proto.Uint64(zero)
	all := slices.Sorted(maps.Keys(n.counts))
	total, before, next := zero, int64(0), int32(0)
	for k, i := range all {
		if k == 0 || i != next {
			h.PositiveSpan = append(h.PositiveSpan, &dto.BucketSpan{Offset: proto.Int32(i - next), Length: proto.Uint32(0)})
		}
		span := h.PositiveSpan[len(h.PositiveSpan)-1]
		*span.Length++
		c := int64(math.Round(n.counts[i]))
		h.PositiveDelta = append(h.PositiveDelta, c-before)
		total += uint64(c)
		before, next = c, i+1
	}
	if len(all) == 0 { // marks a native histogram without observations
		h.PositiveSpan = []*dto.BucketSpan{{Offset: proto.Int32(0), Length: proto.Uint32(0)}}
	}
	h.SampleCount = proto.Uint64(total)
}

// read takes over the native buckets of h.
func (n *native) read(h *dto.Histogram) {
	n.schema, n.zero = h.GetSchema(), float64(h.GetZeroCount())
	i, c, k := int32(0), int64(0), 0
	for _, span := range h.GetPositiveSpan() {
		i += span.GetOffset()
		for range span.GetLength() {
			if k == len(h.GetPositiveDelta()) {
				return
			}
			c += h.GetPositiveDelta()[k]
			n.counts[i] = float64(c)
			i, k = i+1, k+1
		}
	}
}
