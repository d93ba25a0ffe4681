package cli

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/internal/blocks/backup"
	"github.com/ringctl/ringctl/engine/internal/cluster/identity"
	"github.com/ringctl/ringctl/engine/internal/process/assembly"
	"github.com/ringctl/ringctl/engine/internal/process/config"
	"github.com/ringctl/ringctl/engine/internal/process/machine"
	"github.com/ringctl/ringctl/engine/peer/peerpb"
)

const backupHelp = `Copy the bucket of a running tempod, with the recent spans, and check the copy.

  tempod backup --to DIR [FLAG...]

Give it the --config.file, --data.dir and other flags of the running tempod. A
repeated backup copies only what is new. tempod starts on the copy as it is.

The exit code is 3 if the copy may lack something, and 1 if the backup failed.

`

// backupCommand holds the flags of tempod backup.
type backupCommand struct {
	backup.Options
	to, toFile, node string
	bucketOnly       bool
	wait             time.Duration
	expand           bool // variables in toFile
}

func (b *backupCommand) bindFlags(fs *flag.FlagSet) {
	fs.StringVar(&b.to, "to", "",
		"copy into the data directory `DIR`, or to s3://, gs:// or azure://BUCKET/PREFIX with the keys of storage.trace")
	fs.StringVar(&b.toFile, "to.config.file", "", "copy into the bucket that another configuration `FILE` names")
	fs.StringVar(&b.node, "node", "",
		"gRPC `HOST:PORT` of a query-frontend, querier or distributor (default: that of the configuration)")
	fs.DurationVar(&b.wait, "wait", 5*time.Minute, "wait up to this `TIME` for recent spans to reach the bucket")
	fs.BoolVar(&b.bucketOnly, "bucket-only", false, "leave out the recent spans, and call no process")
	fs.BoolVar(&b.Prune, "prune", false, "remove the blocks that have expired in the bucket from the copy too")
	fs.BoolVar(&b.Verify, "verify", false, "read the whole copy again, and replace what is damaged")
	fs.BoolVar(&b.Overwrite, "overwrite", false, "remove the blocks that a tempod has written into the copy")
}

func printBackupHelp(w io.Writer) {
	fmt.Fprint(w, backupHelp)
	fs := flag.NewFlagSet("backup", flag.ContinueOnError)
	new(backupCommand).bindFlags(fs)
	fs.SetOutput(w)
	fs.PrintDefaults()
}

// destination returns the bucket of the copy, and how to start on it.
func (b *backupCommand) destination(source *config.BucketConfig) (to config.BucketConfig, start string, err error) {
	switch {
	case (b.to == "") == (b.toFile == ""):
		return to, "", errors.New("backup needs either --to or --to.config.file (see tempod backup --help)")
	case b.bucketOnly && b.node != "":
		return to, "", errors.New("--node has no effect with --bucket-only; leave out one of them")
	case b.wait <= 0:
		return to, "", errors.New("--wait must be above 0; --bucket-only leaves out the recent spans")
	case b.toFile != "":
		other := config.Default(config.TargetAll, "")
		other.Storage.Trace.Local.Path = ""
		err = config.ReadFile(&other, b.toFile, b.expand)
		to = other.Storage.Trace.BucketConfig
		if err == nil && to.Backend == "local" && to.Local.Path == "" {
			err = fmt.Errorf("%s names no bucket; set storage.trace in it", b.toFile)
		}
		return to, "start tempod with --config.file " + b.toFile, cmp.Or(err, other.Validate())
	}
	to = *source
	scheme, rest, isURL := strings.Cut(b.to, "://")
	name, prefix, _ := strings.Cut(rest, "/")
	switch {
	case !isURL:
		to.Backend, to.Local.Path = "local", filepath.Join(b.to, "blocks")
		return to, "start tempod with --data.dir " + b.to + ", and without storage.trace", nil
	case scheme == "s3":
		to.Backend, to.S3.Bucket, to.S3.Prefix = "s3", name, prefix
		to.S3.Endpoint = cmp.Or(to.S3.Endpoint, "s3.amazonaws.com")
		err = to.S3.Validate()
	case scheme == "gs":
		to.Backend, to.GCS.Bucket, to.GCS.Prefix = "gcs", name, prefix
		err = to.GCS.Validate()
	case scheme == "azure":
		to.Backend, to.Azure.Container, to.Azure.Prefix = "azure", name, prefix
		err = to.Azure.Validate()
	default:
		err = fmt.Errorf("--to %s: want a directory, or a URL with s3://, gs:// or azure://", b.to)
	}
	return to, "start tempod with this bucket and prefix in storage.trace", err
}

// run is a [bucketCommand].
func (b *backupCommand) run(
	ctx context.Context, cfg *config.Config, src bucket.Bucket, stdout, stderr io.Writer,
) (int, error) {
	to, start, err := b.destination(&cfg.Storage.Trace.BucketConfig)
	if err != nil {
		fmt.Fprintf(stderr, "tempod: %v\n", err)
		return exitUsage, nil
	}
	dst, err := assembly.OpenBucket(ctx, &to)
	if err != nil {
		return 0, err
	}
	if user := &cfg.Overrides.User; user.Enabled && user.Client.Backend != "" {
		b.Limits, err = assembly.OpenBucket(ctx, &user.Client)
		if err != nil {
			return 0, fmt.Errorf("overrides.user_configurable_overrides.client: %w", err)
		}
	}
	b.Began, b.Progress = time.Now(), printProgress(stderr)
	if machine.CannotCreate(filepath.Join(os.TempDir(), "tempod-backup")) { // as in a container with a read-only root
		b.Scratch = cfg.Storage.Trace.WAL.Path
	}
	if !b.bucketOnly {
		b.Missing, err = b.flush(ctx, cfg, src)
		if err != nil {
			return 0, err
		}
	}
	r, err := backup.Run(ctx, src, dst, b.Options)
	switch {
	case errors.Is(err, backup.ErrInUse):
		return 0, fmt.Errorf("%w; choose another one, or remove these blocks with --overwrite if no tempod needs them", err)
	case errors.Is(err, backup.ErrEmptySource):
		return 0, fmt.Errorf("%w; check --config.file and --data.dir, or empty the copy too with --prune", err)
	case errors.Is(err, backup.ErrSameBucket):
		return 0, fmt.Errorf("%w; choose another one", err)
	case err != nil:
		return 0, fmt.Errorf("%w; the copy keeps what it had, and repeating the command continues the backup", err)
	}
	fmt.Fprintf(stdout, "blocks: %d in the copy, %d copied and checked (%.1f MB), %d removed\n",
		r.Blocks+r.Expired, r.Copied, float64(r.Bytes)/1e6, r.Removed)
	if r.Expired > 0 {
		fmt.Fprintf(stdout, "%d of them have expired in the bucket; --prune removes those\n", r.Expired)
	}
	for _, what := range r.Missing {
		fmt.Fprintf(stderr, "tempod: the copy may lack %s\n", what)
	}
	switch {
	case len(r.Missing) > 0:
		return exitFindings, nil
	case b.bucketOnly:
		fmt.Fprintln(stdout, "the copy has the spans of the bucket, without the recent ones")
	default:
		fmt.Fprintf(stdout, "the copy has every span that was acknowledged before %s\n", b.Began.UTC().Format(time.RFC3339))
	}
	fmt.Fprintf(stdout, "to restore, %s\n", start)
	return exitOK, nil
}

// flush makes the running processes upload their recent spans, and returns what they have not. The older spans are
// worth a backup also then, so only a mistake in the flags is an error.
func (b *backupCommand) flush(ctx context.Context, cfg *config.Config, src bucket.Bucket) ([]string, error) {
	nodes, err := assembly.DialNodes(cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	defer nodes.Close() //nolint:errcheck // the call has ended
	host := cmp.Or(cfg.Server.GRPCAddress, cfg.ListenHost())
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = config.Loopback()
	}
	node := cmp.Or(b.node, net.JoinHostPort(host, strconv.Itoa(cfg.Server.GRPCPort)))
	limited, cancel := context.WithTimeout(ctx, b.wait+time.Minute)
	defer cancel()
	response, err := nodes.Flush(limited, node, &peerpb.FlushRequest{Cluster: true, WaitMillis: b.wait.Milliseconds()})
	switch status.Code(err) {
	case codes.OK:
	case codes.FailedPrecondition:
		return nil, fmt.Errorf("--node %s: %s", node, status.Convert(err).Message())
	case codes.Unimplemented:
		return []string{"the recent spans, because " + node + " is no tempod, or one of an earlier release"}, nil
	default:
		return []string{fmt.Sprintf("the recent spans, because no tempod responds at %s; give the backup its flags, "+
			"name its gRPC port with --node, or use --bucket-only if it is stopped: %s",
			node, status.Convert(err).Message())}, nil
	}
	ids, err := identity.List(ctx, src)
	if theirs := response.GetClusterIds(); err == nil && len(theirs) > 0 && !slices.Contains(ids, theirs[0]) {
		err = fmt.Errorf("the tempod at %s uses another bucket than these flags name; give the backup the same "+
			"--config.file and --data.dir", node)
	}
	return response.GetMissing(), err
}

// printProgress returns a function that prints a line every ten seconds.
func printProgress(w io.Writer) func(backup.Result) {
	last := time.Now()
	return func(r backup.Result) {
		if time.Since(last) >= 10*time.Second {
			last = time.Now()
			fmt.Fprintf(w, "copied %d blocks, %.1f MB\n", r.Copied, float64(r.Bytes)/1e6)
		}
	}
}
