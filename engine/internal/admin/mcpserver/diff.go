package mcpserver

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// The formats of a comparison. The composed one has the summary, and the patch unless that is large.
const (
	diffComposed = "trace-summary-v0-composed"
	diffSummary  = "trace-summary-v0-native"
	diffPatch    = "trace-patch-v0"
)

// diffTool has the name and the arguments of Tempo's tool.
var diffTool = tool{
	name: "traces-diff",
	about: "Compare two whole traces, such as a fast and a slow request: which spans were added, removed or changed, " +
		"and in which services the time differs",
	args: []argument{
		{name: "base_trace_id", about: "ID of the trace to compare with, in hexadecimal", required: true},
		{name: "compare_trace_id", about: "ID of the trace whose differences are wanted", required: true},
		{name: "format", values: []string{diffComposed, diffSummary, diffPatch},
			about: "A summary with the list of changes (the default), only the summary, or only the list"},
		{name: "base_start", about: "With base_end: the range in which the base trace lies, in RFC 3339 format"},
		{name: "base_end", about: "End of that range"},
		{name: "compare_start", about: "With compare_end: the range in which the other trace lies"},
		{name: "compare_end", about: "End of that range"},
	},
	narrow: "Use the format " + diffSummary + ", and read single spans with get-trace.",
	kind:   "trace-diff", encoding: "json", version: "2", send: diffTraces,
}

func diffTraces(ctx context.Context, api *traceclient.Client, args map[string]string) (string, error) {
	request := map[string]any{"format": cmp.Or(args["format"], diffComposed)}
	for _, name := range []string{"base", "compare"} {
		side, err := diffSide(name, args)
		if err != nil {
			return "", err
		}
		request[name] = side
	}
	response, err := api.Do(ctx,
		traceclient.Request{Method: http.MethodPost, Path: "/api/v2/traces/diff", Body: encode(request)})
	if err != nil {
		return "", err
	}
	if args["format"] == "" || args["format"] == diffComposed {
		return string(withoutLargePatch(response.Body)), nil
	}
	return string(response.Body), nil
}

// diffSide returns one of the two traces of a request.
func diffSide(name string, args map[string]string) (map[string]any, error) {
	side := map[string]any{"traceId": args[name+"_trace_id"]}
	if (args[name+"_start"] == "") != (args[name+"_end"] == "") {
		return nil, fmt.Errorf("%s_start and %[1]s_end are needed together", name)
	}
	for _, bound := range []string{"start", "end"} {
		at, err := moment(args[name+"_"+bound], time.Unix(0, 0)) // the API takes 0 for no bound
		if err != nil {
			return nil, fmt.Errorf("%s_%s: %w", name, bound, err)
		}
		side[bound] = at.Unix()
	}
	return side, nil
}

// withoutLargePatch keeps a composed result within the limit of a tool, which is lower than the API's limit of a patch.
// It says so in the same way as the API.
func withoutLargePatch(composed []byte) []byte {
	var fields map[string]json.RawMessage
	if len(composed) <= maxResultBytes || json.Unmarshal(composed, &fields) != nil || fields["patch"] == nil {
		return composed
	}
	fields["patchOmitted"] = encode(map[string]any{"bytes": len(fields["patch"]), "reason": "over_budget"})
	delete(fields, "patch")
	return encode(fields)
}
