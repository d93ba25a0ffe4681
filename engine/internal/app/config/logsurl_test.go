package config

import (
	"fmt"
	"strings"
	"testing"
)

func TestLogsURL(t *testing.T) {
	for template, want := range map[string]string{
		`https://logs.example/?q={"app":"{resource.k8s.pod.name}"} {trace_id}&from={start_ms}`: "<nil>",

		"https://logs.example/{traceid}": "unknown placeholder {traceid}",
		"https://{service}.example/":     "fixed host",
		"javascript:alert(1)":            "http or https",
	} {
		if got := fmt.Sprint(checkLogsURL(template)); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", template, got, want)
		}
	}
}
