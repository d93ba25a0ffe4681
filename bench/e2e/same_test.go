//go:build linux

package main

import "testing"

func TestSameResult(t *testing.T) {
	const want = `{"traces":[{"traceID":"a","durationMs":1},{"traceID":"b"}],"metrics":{"totalJobs":1}}`
	for got, same := range map[string]bool{
		`{"traces":[{"traceID":"b"},{"durationMs":1,"traceID":"a"}]}`: true,
		`{"traces":[{"traceID":"a","durationMs":2},{"traceID":"b"}]}`: false,
		`{"traces":[{"traceID":"a","durationMs":1},{"traceID":"c"}]}`: false,
		`{"traces":[]}`: false,
	} {
		if err := sameResult([]byte(got), []byte(want)); (err == nil) != same {
			t.Errorf("%s: %v; want equal: %t", got, err, same)
		}
	}
}
