package config

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

var (
	logsPlaceholder = regexp.MustCompile(`\{([A-Za-z_][\w.-]*)\}`)
	logsFields      = []string{"trace_id", "span_id", "service", "start", "end", "start_ms", "end_ms"}
)

// checkLogsURL checks the template of the link from a span to its logs. The host must be fixed, because the other
// parts of the link come from spans.
func checkLogsURL(template string) error {
	if template == "" {
		return nil
	}
	u, err := url.Parse(template)
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Host == "" || u.User != nil {
		return errors.New("use an http or https URL with a fixed host and without credentials")
	}
	for _, match := range logsPlaceholder.FindAllStringSubmatch(template, -1) {
		scope, key, _ := strings.Cut(match[1], ".")
		isAttribute := key != "" && (scope == "resource" || scope == "span")
		if !isAttribute && !slices.Contains(logsFields, match[1]) {
			return fmt.Errorf("unknown placeholder %s; use {%s}, {resource.KEY} or {span.KEY}", match[0],
				strings.Join(logsFields, "}, {"))
		}
	}
	return nil
}
