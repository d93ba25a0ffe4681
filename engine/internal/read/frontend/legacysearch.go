package frontend

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// tag is a condition of a search without TraceQL.
type tag struct{ key, value string }

// searchQuery returns the TraceQL of a search: the parameter q, or the translation of the older parameters.
func (p *params) searchQuery() string {
	tags, err := parseLogfmt(p.Get("tags"))
	p.invalid("tags", err)
	var shortest, longest time.Duration
	if text := p.Get("minDuration"); text != "" {
		shortest, err = humanize.ParseDuration(text)
		p.invalid("minDuration", err)
	}
	if text := p.Get("maxDuration"); text != "" {
		longest, err = humanize.ParseDuration(text)
		p.invalid("maxDuration", err)
		if longest < shortest {
			p.invalid("maxDuration", errors.New("must be greater than minDuration"))
		}
	}
	if p.Get("q") == "" && len(tags) == 0 && p.seconds() == (timeRange{}) {
		tags = p.otherTags()
	}
	q, err := combineSearch(p.Get("q"), tags, shortest, longest)
	p.fail(err)
	return q
}

// combineSearch returns the TraceQL of a search that has a query, the older parameters, or both.
func combineSearch(q string, tags []tag, shortest, longest time.Duration) (string, error) {
	switch {
	case q == "":
		return legacyQuery(tags, shortest, longest), nil
	case len(tags) > 0:
		return "", badRequest("q cannot be combined with the older parameter tags; write the tags as conditions in q")
	case shortest <= 0 && longest <= 0:
		return q, nil
	}
	parsed, err := traceql.Parse(q)
	if err != nil || parsed.Pipeline == nil {
		return q, nil //nolint:nilerr // the search reports what is wrong with the query
	}
	duration, err := traceql.Parse(legacyQuery(nil, shortest, longest))
	if err != nil {
		return "", err
	}
	parsed.Pipeline.Stages = append(parsed.Pipeline.Stages, duration.Pipeline.Stages...)
	return parsed.String(), nil
}

// otherTags returns the parameters that the search does not know: the oldest clients send tags that way.
func (p *params) otherTags() []tag {
	known := []string{
		"q", "tags", "minDuration", "maxDuration", "limit", "spss", "start", "end", "since", "skip_ast_transformations",
		partialParam, cursorParam, quickParam,
	}
	var tags []tag
	for key, values := range p.Values {
		if key != "" && values[0] != "" && !slices.Contains(known, key) {
			tags = append(tags, tag{key, values[0]})
		}
	}
	slices.SortFunc(tags, func(a, b tag) int { return strings.Compare(a.key, b.key) })
	return tags
}

// legacyQuery translates a search without TraceQL. Every tag must match a span of the trace, not necessarily the same one.
func legacyQuery(tags []tag, shortest, longest time.Duration) string {
	var duration []string
	if shortest > 0 {
		duration = append(duration, fmt.Sprintf("traceDuration >= %dns", shortest.Nanoseconds()))
	}
	if longest > 0 {
		duration = append(duration, fmt.Sprintf("traceDuration <= %dns", longest.Nanoseconds()))
	}
	if len(tags) == 0 {
		return "{ " + strings.Join(duration, " && ") + " }"
	}
	var filters []string
	for _, t := range tags {
		filters = append(filters, "{ "+strings.Join(append([]string{t.condition()}, duration...), " && ")+" }")
	}
	return strings.Join(filters, " && ")
}

// condition matches strings that contain the value, and equal numbers and booleans.
func (t tag) condition() string {
	contains := " =~ " + strconv.Quote(".*"+regexp.QuoteMeta(t.value)+".*")
	switch t.key {
	case "name":
		return "name" + contains
	case "root.name":
		return "rootName" + contains
	case "root.service.name":
		return "rootServiceName" + contains
	case "status.code":
		if t.value == "ok" || t.value == "error" || t.value == "unset" {
			return "status = " + t.value
		}
	}
	attr := "." + strconv.Quote(t.key)
	_, err := strconv.ParseFloat(t.value, 64)
	isDecimal := err == nil && !strings.ContainsAny(t.value, "xXpPnNiI_eE+")
	if isDecimal || t.value == "true" || t.value == "false" {
		return "(" + attr + contains + " || " + attr + " = " + t.value + ")"
	}
	return attr + contains
}

// parseLogfmt parses pairs such as service.name=cart error=true name="GET /". A key without a value matches any string.
func parseLogfmt(text string) ([]tag, error) {
	var tags []tag
	for rest := strings.TrimSpace(text); rest != ""; rest = strings.TrimSpace(rest) {
		end := strings.IndexAny(rest, " =")
		if end < 0 {
			end = len(rest)
		}
		key := rest[:end]
		if rest = rest[end:]; key == "" || strings.Contains(key, `"`) {
			return nil, fmt.Errorf("%q: want pairs such as service.name=cart, and double quotes around values with spaces", text)
		}
		value := ""
		if strings.HasPrefix(rest, "=") {
			var err error
			if value, rest, err = logfmtValue(rest[1:]); err != nil {
				return nil, fmt.Errorf("value of %s: %w", key, err)
			}
		}
		tags = append(tags, tag{key, value})
	}
	return tags, nil
}

func logfmtValue(s string) (value, rest string, err error) {
	if !strings.HasPrefix(s, `"`) {
		value, rest, _ = strings.Cut(s, " ")
		return value, rest, nil
	}
	quoted, err := strconv.QuotedPrefix(s)
	if err != nil {
		return "", "", errors.New("unterminated quoted value")
	}
	value, err = strconv.Unquote(quoted)
	return value, s[len(quoted):], err
}
