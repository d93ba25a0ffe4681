//go:build linux

package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// sameResult compares two responses without their order, statistics and exemplars. Searches that reach
// their limit may return different traces; those that both return must be equal.
func sameResult(gotJSON, wantJSON []byte) error {
	got, gotErr := decode[map[string]any](gotJSON)
	want, wantErr := decode[map[string]any](wantJSON)
	if err := errors.Join(gotErr, wantErr); err != nil {
		return err
	}
	const defaultLimit = 20
	if a, b := tracesByID(got), tracesByID(want); len(a) == len(b) && len(a) >= defaultLimit {
		got, want = map[string]any{}, map[string]any{}
		for id := range a {
			if b[id] != nil {
				got[id], want[id] = a[id], b[id]
			}
		}
	}
	a, b, at := canonical(got), canonical(want), 0
	if a == b {
		return nil
	}
	for at < min(len(a), len(b)) && a[at] == b[at] {
		at++
	}
	return fmt.Errorf("got …%.300s, but from local disk …%.300s", a[max(0, at-150):], b[max(0, at-150):])
}

func tracesByID(response map[string]any) map[string]any {
	traces, _ := response["traces"].([]any)
	byID := map[string]any{}
	for _, t := range traces {
		fields, _ := t.(map[string]any)
		byID[fmt.Sprint(fields["traceID"])] = t
	}
	return byID
}

func canonical(value any) string {
	var parts []string
	switch v := value.(type) {
	case map[string]any:
		for key, field := range v {
			if key != "metrics" && key != "exemplars" {
				parts = append(parts, key+"="+canonical(field))
			}
		}
	case []any:
		for _, element := range v {
			parts = append(parts, canonical(element))
		}
	default:
		return fmt.Sprint(v)
	}
	slices.Sort(parts)
	return "{" + strings.Join(parts, " ") + "}"
}
