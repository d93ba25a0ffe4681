package traces

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
	"github.com/ringctl/ringctl/internal/tracing/tracefile"
)

// tracesImportOptions are the flags of ringctl traces import.
type tracesImportOptions struct {
	Options
	dryRun bool
	noted  map[string]bool // files whose other signals were mentioned; each is read twice
}

func newTracesImportCommand(f *cli.Factory) *cobra.Command {
	o := tracesImportOptions{Options: Options{Factory: f}, noted: map[string]bool{}}
	c := &cobra.Command{
		Use:   "import FILE...",
		Short: "Send traces from OTLP, Jaeger or Zipkin files",
		Long: `Send the traces in files to a distributor; - is standard input. ringctl reads the files of ringctl traces
export and of the OpenTelemetry Collector's file exporter, and files downloaded from Grafana, Jaeger and Zipkin.
The files may be compressed with gzip or zstd.

Files are checked before the first span is sent; pipes are checked while they are read. Spans keep their IDs and
times, and their retention starts with the import. ringctl reports and skips damaged lines.

The exit code is 1 if a line is damaged, the receiver rejects spans, or an earlier deletion hides an imported trace.
If you pass --otlp, pass --api too, or ringctl cannot check deletions and the retention.`,
		Example: "  ringctl traces import errors.jsonl\n  ringctl traces import trace.json --otlp http://localhost:4318 --tenant team-a",
		RunE:    func(c *cobra.Command, args []string) error { return o.run(c.Context(), args) },
	}
	AddFlags(c.Flags(), &o.Given, "")
	c.Flags().BoolVar(&o.dryRun, "dry-run", false, "check and count the traces without sending them")
	return c
}

func (o *tracesImportOptions) run(ctx context.Context, files []string) error {
	if o.dryRun {
		done, err := o.send(ctx, nil, files, 0)
		if err != nil {
			return err
		}
		o.Out.Message("dry run: nothing was sent")
		return o.finish(done)
	}
	if err := o.CheckWritable("import"); err != nil {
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
	if done.Spans == 0 && !done.Partial {
		return cli.UsageError("the input contains no spans")
	}
	if err := o.Out.Print(document.TraceTransfer(done)); err != nil {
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
		o.Out.Message("%v; retrying in %s", why, pause)
	}}
	var err error
	for i := 0; i < len(files) && err == nil; i++ {
		err = o.read(ctx, im, files[i])
	}
	if err == nil {
		err = im.Flush(ctx)
	} else {
		_ = im.Wait(ctx) // the first error is reported
	}
	if progress.clear(); err != nil && receiver != nil && im.Done.Spans > 0 {
		o.Out.Message("%s before the import stopped", progress.describe(im.Done))
	}
	if err == nil && receiver != nil && im.Done.Spans > 0 {
		if err := o.checkKept(ctx, im); err != nil {
			o.Out.Message("unknown whether deletions apply to these traces: %v", err)
		}
	}
	return im.Done, err
}

// checkKept compares the import with the deletions. It uses no query API that may belong to another cluster
// than the receiver.
func (o *tracesImportOptions) checkKept(ctx context.Context, im *traceclient.Importer) error {
	if t, _ := o.Settings(); (t.OTLP != "" && t.API == "") || (o.Given.OTLP != "" && o.Given.API == "") {
		return errors.New("no --api was given")
	}
	api, err := o.API(ctx)
	if err != nil {
		return err
	}
	defer api.Close()
	return im.CheckKept(ctx, api)
}

func (o *tracesImportOptions) read(ctx context.Context, im *traceclient.Importer, name string) error {
	if name == "-" {
		return o.importFile(ctx, im, "standard input", o.Env.Stdin)
	}
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // it is only read
	if strings.HasSuffix(name, partialSuffix) && im.Client == nil {
		o.Out.Message("%s is from an export that was not complete", name)
	}
	return o.importFile(ctx, im, name, file)
}

// importFile imports the records of a file. A file without any record of a known format is not damaged but mistaken,
// so it is an error.
func (o *tracesImportOptions) importFile(ctx context.Context, im *traceclient.Importer, name string,
	file io.Reader) error {
	records, foreign, otherSignals := 0, 0, 0
	for r, err := range tracefile.Read(ctx, file) {
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		records++
		if r.OtherSignal {
			otherSignals++
		}
		if errors.Is(r.Damage, tracefile.ErrFormat) {
			foreign++
		}
		if r.Damage != nil {
			im.Lose(name+": "+r.Where, 0, r.Damage)
		}
		if r.Skipped.Spans > 0 {
			why := fmt.Errorf("%s: %w", document.Count(r.Skipped.Spans, "invalid span"), r.Skipped.First)
			im.Lose(name+": "+r.Where, r.Skipped.Spans, why)
		}
		if err := im.Add(ctx, r.OTLP, r.Bytes); err != nil {
			return err
		}
	}
	if foreign > 0 && foreign == records {
		return &model.Error{Code: model.CodeUsage, Op: name, Err: tracefile.ErrFormat,
			Hint: "ringctl traces import --help lists the formats"}
	}
	if otherSignals > 0 && !o.noted[name] {
		o.noted[name] = true
		o.Out.Message("%s: left out %s of logs, metrics or profiles", name, document.Count(otherSignals, "export"))
	}
	return nil
}
