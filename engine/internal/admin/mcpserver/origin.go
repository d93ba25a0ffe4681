package mcpserver

import (
	"context"
	"fmt"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/explore"
)

var originTool = tool{
	name: "find-origin",
	about: "Find when requests got slower or began to fail, and name the service, pod, version, database or queue " +
		"where that arises, apart from the services that only wait for it. Use it first in an incident",
	args: []argument{
		{name: "at", about: "When the trouble began, in RFC 3339 format; found in the range by default"},
		{name: "service", about: "Consider only this service and what it calls"},
		startArgument, endArgument, environmentArgument, namespaceArgument,
	},
	narrow: "Name a service, or use a shorter range.",
	kind:   "origins", encoding: "text", version: "1", compute: findOrigin,
}

func findOrigin(ctx context.Context, api explore.API, args map[string]string, now time.Time) (string, error) {
	r, at, err := rangeAndMoment(args, now)
	if err != nil {
		return "", err
	}
	found, err := explore.Why(ctx, api, explore.WhyRequest{Range: r, At: at, Service: args["service"], Now: now})
	if err != nil {
		return "", err
	}
	text := found.Text()
	if found.Partial {
		text = "The result is partial; missing: " + shortened(found.Missing, maxConditionBytes) + "\n" + text
	}
	if found.Mixed != nil {
		text += "The sample mixes " + found.Mixed.String() + "; choose one with the argument environment or namespace.\n"
	}
	if len(found.Items) > 0 && found.Items[0].After.TraceID != "" {
		c := explore.Inside(&found.Items[0], r)
		selection := fmt.Sprintf("query %q", c.Query)
		if c.Query == "" {
			selection = "at " + c.At.Format(time.RFC3339)
		}
		if place := found.Place.String(); place != "" {
			selection += ", in " + place
		}
		text += fmt.Sprintf("To look inside the first origin, call compare-spans with service %q, operation %q and %s.",
			c.Service, c.Operation, selection)
	}
	return text, nil
}
