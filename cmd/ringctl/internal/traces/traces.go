// Package traces has the commands that search, analyse, move, delete and pin traces.
//
// Each command embeds [Options], which finds the query API or the receiver of the cluster.
package traces

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// ringFlags are the flags of all commands that only concern rings.
const ringFlags = "rf zone-aware extend-writes heartbeat-timeout assume-ready assume-flushed lease-store kafka-config"

// NewCommand groups the commands that work on the traces of tempod or Tempo.
func NewCommand(f *cli.Factory) *cobra.Command {
	c := &cobra.Command{
		Use:   "traces",
		Short: "Search, compare, show, move, delete and pin traces",
		Long: `Search, compare, show and move the traces of tempod or Tempo, and delete or pin those of tempod.

ringctl finds a query-frontend in the cluster; --api names one instead. --api, --otlp, --tenant and --token-file can be saved
with ringctl context set, or set as RINGCTL_API, RINGCTL_OTLP, RINGCTL_TENANT and RINGCTL_TOKEN_FILE.

A partial result is printed, names what is missing, and has the exit code 1.`,
		Example: "  ringctl traces search '{ status = error }'\n  ringctl traces get 2f3e0cee77ae5dc9c17ade3689eb2e54",
		RunE:    func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(newTracesSearchCommand(f), newTracesGetCommand(f), newTracesExportCommand(f), newTracesImportCommand(f),
		newTracesDeleteCommand(f), newTracesDeletionsCommand(f), newTracesPinCommand(f), newTracesUnpinCommand(f), newTracesPinsCommand(f))
	c.AddCommand(newTracesLossesCommand(f), newTracesAcceptLossCommand(f))
	c.AddCommand(newTracesWhyCommand(f), newTracesMapCommand(f))
	c.AddCommand(newTracesServicesCommand(f), newTracesCompareCommand(f))
	c.AddCommand(newTracesMetricsCommand(f), newTracesTagsCommand(f))
	c.AddCommand(newTracesStatsCommand(f), newTracesDiffCommand(f), newTracesSizeCommand(f))
	return cli.WithRules(c,
		cli.Unused(ringFlags),
		cli.UnusedWith(cli.DiscoveryFlags, "api otlp"),
		cli.UnusedWith("since", "start"))
}

// tracesOrQuery parses arguments that are trace IDs or one query. It refuses flags of queries together with IDs.
func tracesOrQuery(c *cobra.Command, args []string, queryFlags string) (ids []trace.ID, query string, err error) {
	ids, err = parseTraceIDs(args)
	if err != nil && len(args) == 1 && (strings.ContainsAny(args[0], "{}=<>~") || strings.TrimSpace(args[0]) == "") {
		return nil, args[0], nil
	}
	if err != nil {
		return nil, "", cli.UsageError("%w; pass trace IDs, or one query in quotes", err)
	}
	if flag := cli.FirstGiven(c, queryFlags); flag != "" {
		return nil, "", cli.UsageError("--%s requires a query", flag)
	}
	return ids, "", nil
}

// parseTraceIDs reads at least one ID. An argument may be a list, separated by commas or white space.
func parseTraceIDs(args []string) (ids []trace.ID, _ error) {
	for _, arg := range args {
		words := strings.Fields(strings.ReplaceAll(arg, ",", " "))
		if len(words) == 0 {
			return nil, fmt.Errorf("%q is no trace ID", arg)
		}
		for _, word := range words {
			id, err := trace.ParseID(word)
			if err != nil {
				return nil, err
			}
			ids = append(ids, id)
		}
	}
	return ids, nil
}

// traceLayout returns the layout of tables for the chosen format.
func (o *Options) traceLayout() document.TraceLayout {
	return document.TraceLayout{ForPeople: o.Out.Format.ForPeople(), Wide: o.Out.Format.Wide(),
		ASCII: cli.NeedsASCII(o.Env.Getenv)}
}

// partialError returns the error that follows a partial result; nil for a complete one.
func partialError(partial bool, what string, missing ...string) error {
	if !partial {
		return nil
	}
	return &model.Error{Code: model.CodeNo, Err: fmt.Errorf("the %s is partial; missing: %s", what, strings.Join(missing, "\n  "))}
}
