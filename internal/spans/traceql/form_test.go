package traceql

import "testing"

func TestFormLeavesOutValuesAndSpacing(t *testing.T) {
	for query, want := range map[string]string{
		`{span.user="ann"&&duration>1.5s}`:                      `{ span.user = ? && duration > ? }`,
		"{ span.user = `bob` /* c */ && duration > 20ms } // d": `{ span.user = ? && duration > ? }`,
		`{status=error&&.ok=true}|rate()by(name,."a b")`:        `{ status = error && .ok = true } | rate() by (name, ."a b")`,
		`{} | quantile_over_time(duration, .9)`:                 `{ } | quantile_over_time(duration, ?)`,
		`{ .password = "not closed }`:                           `{ .password = ?`,
		``:                                                      ``,
	} {
		if got := Form(query); got != want {
			t.Errorf("the form of %s is %s, want %s", query, got, want)
		}
	}
}
