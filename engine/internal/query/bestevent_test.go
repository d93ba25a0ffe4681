package query_test

import (
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
)

func TestALaterEventThatMeetsMoreConditionsWins(t *testing.T) {
	otlp, err := querytest.ParseSpans("trace 1\n1 shop buy 1s+9ms " +
		"event(retry 1001ms code=1 delay=10) event(retry 1002ms code=2 delay=20) event(retry 1003ms code=2 delay=30)\n")
	if err != nil {
		t.Fatal(err)
	}
	req := overMinutes(`{ event:name = "retry" && event.code = 2 } | rate() by (event.delay)`, 1)
	got, err := answer(t, []columnar.Source{memory(t, otlp...)}, req)
	if err != nil || len(got.Series) != 1 || got.Series[0].Labels[0].Value.Int != 20 {
		t.Errorf("got %+v and %v, want one series with the delay 20", got, err)
	}
}
