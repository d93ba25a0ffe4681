package traces

import (
	"context"
	"errors"
	"io/fs"
	"os"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// partialSuffix marks the file of an export until it is complete.
const partialSuffix = ".partial"

// tracesExportOptions are the flags of ringctl traces export.
type tracesExportOptions struct {
	Options
	within          coverOptions
	limit, pageSize int
	order, file     string
}

func newTracesExportCommand(f *cli.Factory) *cobra.Command {
	o := tracesExportOptions{Options: Options{Factory: f}}
	c := &cobra.Command{
		Use:   "export QUERY|TRACE_ID...",
		Short: "Write traces as OTLP JSON",
		Long: `Write the traces with the given IDs, or all that match a TraceQL query, as OTLP JSON with one trace on each
line. A query covers its time range, or with --all everything that tempod stores.

With --file, the traces go to FILE.partial, which becomes FILE when nothing is missing. An existing FILE is never
replaced. Without --file, the traces go to standard output. The exit code is 1 if a trace, or a part of one, is
missing.`,
		Example: `  ringctl traces export 2f3e0cee77ae5dc9c17ade3689eb2e54 > trace.json
  ringctl traces export '{ status = error }' --since 6h --file errors.jsonl
  ringctl traces export '{ span.user.id = "4711" }' --all --file user.jsonl
  ringctl traces export '{}' --order slowest --limit 100 --file slowest.jsonl`,
		RunE: o.run,
	}
	o.addFlags(c.Flags())
	o.within.addFlags(c)
	c.Flags().StringVarP(&o.file, "file", "f", "", "write to this new `file` instead of standard output")
	c.Flags().IntVar(&o.limit, "limit", 0, "largest `number` of traces (default: all)")
	c.Flags().IntVar(&o.pageSize, "page-size", 1000, "`number` of traces that one search returns")
	addOrderFlag(c, &o.order, " (default: oldest)")
	return cli.WithRules(c, cli.Requires(cli.FormatFlags, "file"), allRule)
}

type exportFunc func(context.Context, *traceclient.Exporter) error

// selection returns the function that exports what the arguments select.
func (o *tracesExportOptions) selection(
	c *cobra.Command, args []string, progress *transferProgress,
) (exportFunc, error) {
	ids, query, err := tracesOrQuery(c, args, "since start end all limit page-size order")
	if err != nil {
		return nil, err
	}
	if ids == nil {
		return o.query(query, progress)
	}
	return func(ctx context.Context, e *traceclient.Exporter) error { return e.IDs(ctx, ids) }, nil
}

func (o *tracesExportOptions) query(query string, progress *transferProgress) (exportFunc, error) {
	if o.limit < 0 || o.pageSize < 1 {
		return nil, cli.UsageError("invalid --limit or --page-size: use a positive number of traces")
	}
	s, err := o.within.search(query, o.Env.Now())
	s.Limit, s.Order = o.pageSize, o.order
	return func(ctx context.Context, e *traceclient.Exporter) error {
		coverage, begin, err := o.within.cover(ctx, e.Client, s, progress)
		if err != nil {
			return err
		}
		return e.Cover(ctx, coverage, o.limit, func(slice int) {
			begin(slice)
			progress.report(e.Done)
		})
	}, err
}

func (o *tracesExportOptions) run(c *cobra.Command, args []string) error {
	progress := o.newTransferProgress("exported")
	export, err := o.selection(c, args, progress)
	if err != nil {
		return err
	}
	api, err := o.API(c.Context())
	if err != nil {
		return err
	}
	defer api.Close()
	e := &traceclient.Exporter{Client: api, Out: o.Env.Stdout, Progress: progress.report}
	if o.file != "" {
		err = o.toFile(e, progress, func() error { return export(c.Context(), e) })
	} else {
		progress.inPlace = progress.inPlace && !o.Env.StdoutTerminal
		err = export(c.Context(), e)
		if progress.clear(); err == nil || e.Done.Traces > 0 {
			o.Out.Message("%s", progress.describe(e.Done))
		}
	}
	if err != nil {
		return err
	}
	noteUnsearched(o.Out, e.Done.Unsearched)
	if e.Done.Limited {
		o.Out.Message("the export has reached --limit %d; more traces match", o.limit)
	}
	return partialError(e.Done.Partial, "export", e.Done.Missing...)
}

// toFile runs an export into the file, and prints its result.
func (o *tracesExportOptions) toFile(e *traceclient.Exporter, progress *transferProgress, export func() error) error {
	partial := o.file + partialSuffix
	if _, err := os.Lstat(o.file); err == nil {
		return cli.UsageError("%s exists; remove it or choose another --file", o.file)
	}
	file, err := os.OpenFile(partial, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return cli.UsageError("%s exists from an earlier export; remove it or choose another --file", partial)
	} else if err != nil {
		return err
	}
	e.Out = file
	err = errors.Join(export(), file.Sync(), file.Close())
	progress.clear()
	switch {
	case err == nil && !e.Done.Partial:
		err = os.Rename(partial, o.file)
	case e.Done.Traces == 0:
		err = errors.Join(err, os.Remove(partial))
	default:
		o.Out.Message("%s to %s", progress.describe(e.Done), partial)
	}
	if err != nil {
		return err
	}
	return o.Out.Print(document.TraceTransfer(e.Done))
}
