package trace

import (
	"bytes"
	"strconv"
)

// Head sampling leaves the probability with which a span was kept in the W3C trace state: ot=th:c8 is a rejection
// threshold of up to 56 bits, hexadecimal, without trailing zeros (OpenTelemetry, TraceState Probability Sampling).

// maxWeight bounds the weight of a span, whatever its trace state claims.
const maxWeight = 1 << 32

// thresholdBits is the size of a threshold.
const thresholdBits = 56

// SamplingWeight returns how many spans a sampled span stands for, by its trace state. It is 1 when the trace state has
// no valid threshold.
func SamplingWeight(state []byte) float64 {
	if len(state) == 0 {
		return 1
	}
	for member := range bytes.SplitSeq(state, []byte(",")) {
		list, ok := bytes.CutPrefix(bytes.TrimSpace(member), []byte("ot="))
		if !ok {
			continue
		}
		for field := range bytes.SplitSeq(list, []byte(";")) {
			if th, ok := bytes.CutPrefix(field, []byte("th:")); ok {
				return weightOfThreshold(string(th))
			}
		}
	}
	return 1
}

func weightOfThreshold(th string) float64 {
	if len(th) == 0 || len(th) > thresholdBits/4 {
		return 1
	}
	n, err := strconv.ParseUint(th, 16, 64)
	if err != nil {
		return 1
	}
	n <<= thresholdBits - 4*len(th)
	const all = uint64(1) << thresholdBits
	return min(maxWeight, float64(all)/float64(all-n))
}
