package mcpserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/explore"
)

// These limits keep a comparison within a few kilobytes, whatever the spans contain.
const (
	maxDifferences    = 10
	maxSameConditions = 3
	maxConditionBytes = 200
)

var compareTool = tool{
	name: "compare-spans",
	about: "Rank what sets slow or failed spans apart from the others, such as a version, a node or a customer. " +
		"Use it inside the service that find-origin names, and prefer it to compare() in a metrics query",
	args: []argument{
		{name: "query", about: "The spans to explain, for example { duration > 800ms }; required unless at is set"},
		{name: "service", about: "Compare only the spans of this service"},
		{name: "operation", about: "Compare only the spans with this name"},
		{name: "at", about: "Compare the spans after this time in RFC 3339 format with those before; query limits both"},
		startArgument, endArgument, environmentArgument, namespaceArgument,
	},
	kind: "comparison", encoding: "text", version: "1", compute: compareSpans,
}

// rangeAndMoment reads the arguments start, end and at.
func rangeAndMoment(args map[string]string, now time.Time) (explore.Range, time.Time, error) {
	end, badEnd := moment(args["end"], now)
	start, badStart := moment(args["start"], end.Add(-time.Hour))
	at, badMoment := moment(args["at"], time.Time{})
	err := cmp.Or(badEnd, badStart, badMoment)
	if err == nil && !start.Before(end) {
		err = errors.New("the range must start before it ends")
	}
	return explore.Range{Start: start, End: end}, at, err
}

func compareSpans(ctx context.Context, api explore.API, args map[string]string, now time.Time) (string, error) {
	r, at, err := rangeAndMoment(args, now)
	if err != nil {
		return "", err
	}
	c, err := explore.Compare(ctx, api, explore.CompareRequest{Query: args["query"], Service: args["service"],
		Operation: args["operation"], At: at, Range: r, Limit: maxDifferences})
	if err != nil {
		return "", err
	}
	return describeComparison(c), nil
}

func describeComparison(c *explore.Comparison) string {
	lines := []string{fmt.Sprintf("Selected spans: %d. Other spans: %d.", c.Spans.Selected, c.Spans.Others)}
	if c.Parts != nil {
		lines = append(lines, "Compared only "+c.Extent()+".")
	}
	if c.Partial {
		lines = append(lines, "The result is partial; missing: "+shortened(c.Missing, maxConditionBytes))
	}
	switch {
	case c.Spans.Selected == 0 || c.Spans.Others == 0:
		lines = append(lines, "One side has no spans, so there is nothing to compare.")
	case len(c.Differences) == 0:
		lines = append(lines, "Nothing stands out: chance could explain the differences, or they are small.")
	}
	for i, d := range c.Differences {
		lines = append(lines, fmt.Sprintf("%d. %s: %.3g%% of the selected spans, %.3g%% of the others",
			i+1, shortened(d.Condition, maxConditionBytes), 100*d.SelectedShare, 100*d.OthersShare))
		for _, same := range d.Same[:min(len(d.Same), maxSameConditions)] {
			lines = append(lines, "   the same spans: "+shortened(same, maxConditionBytes))
		}
		if more := len(d.Same) - maxSameConditions; more > 0 {
			lines = append(lines, fmt.Sprintf("   and %d more", more))
		}
	}
	if c.More {
		lines = append(lines, "Weaker differences are left out.")
	}
	return strings.Join(lines, "\n")
}
