package command

import (
	"context"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/internal/traceclient"
)

// tracesImportOptions are the flags of ringctl traces import.
type tracesImportOptions struct {
	traceOptions
	dryRun bool
}

func newTracesImportCommand(f *factory) *cobra.Command {
	o := tracesImportOptions{traceOptions: traceOptions{factory: f}}
	c := &cobra.Command{
		Use:   "import FILE...",
		Short: "Send traces from OTLP JSON files",
		Long: `Send the traces in OTLP JSON files to a distributor; - is standard input. A file contains one document or several, as
ringctl traces export, the OpenTelemetry Collector and Grafana write them, and may be compressed with gzip.

Files are checked before the first span is sent; pipes are checked while they are read. Spans keep their IDs and times.
The exit code is 1 if the receiver rejects some.`,
		Example: "  ringctl traces import errors.jsonl\n  ringctl traces import trace.json --otlp http://localhost:4318 --tenant team-a",
		RunE:    func(c *cobra.Command, args []string) error { return o.run(c.Context(), args) },
	}
	addTraceFlags(c.Flags(), &o.given, "api")
	c.Flags().BoolVar(&o.dryRun, "dry-run", false, "check and count the traces without sending them")
	return c
}

func (o *tracesImportOptions) run(ctx context.Context, files []string) error {
	if o.dryRun {
		done, err := o.send(ctx, nil, files, 0)
		if err != nil {
			return err
		}
		o.out.message("dry run: nothing was sent")
		return o.finish(done)
	}
	if err := o.checkWritable("import"); err != nil {
		return err
	}
	var repeatable []string
	for _, name := range files {
		if info, err := os.Stat(name); name != "-" && (err != nil || info.Mode().IsRegular()) {
			repeatable = append(repeatable, name)
		}
	}
	checked, err := o.send(ctx, nil, repeatable, 0)
	if err != nil {
		return err
	}
	if len(repeatable) < len(files) {
		checked.Bytes = 0
	}
	receiver, err := o.receiver(ctx)
	if err != nil {
		return err
	}
	defer receiver.Close()
	done, err := o.send(ctx, receiver, files, checked.Bytes)
	if err != nil {
		return err
	}
	return o.finish(done)
}

func (o *tracesImportOptions) finish(done traceclient.Transfer) error {
	if done.Spans+done.Rejected == 0 {
		return usageError("the input contains no spans")
	}
	if err := o.out.print(document.TraceTransfer(done)); err != nil {
		return err
	}
	return partialError(done.Partial, "import", done.Missing...)
}

// send imports files of a total size. Without a receiver, it only checks them.
func (o *tracesImportOptions) send(ctx context.Context, receiver *traceclient.Client, files []string, total int64) (traceclient.Transfer, error) {
	progress := o.newTransferProgress("checked")
	if receiver != nil {
		progress.verb, progress.total = "imported", total
	}
	im := &traceclient.Importer{Client: receiver, Progress: progress.report, Waiting: func(pause time.Duration, why error) {
		progress.clear()
		o.out.message("%v; retrying in %s", why, pause)
	}}
	var err error
	for i := 0; i < len(files) && err == nil; i++ {
		err = o.read(ctx, im, files[i])
	}
	if err == nil {
		err = im.Flush(ctx)
	}
	if progress.clear(); err != nil && receiver != nil && im.Done.Spans > 0 {
		o.out.message("%s before the import stopped", progress.describe(im.Done))
	}
	return im.Done, err
}

func (o *tracesImportOptions) read(ctx context.Context, im *traceclient.Importer, name string) error {
	if name == "-" {
		return im.Read(ctx, "standard input", o.env.Stdin)
	}
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // it is only read
	if strings.HasSuffix(name, partialSuffix) && im.Client == nil {
		o.out.message("%s is from an export that was not complete", name)
	}
	return im.Read(ctx, name, file)
}
