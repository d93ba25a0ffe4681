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
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/app/buckets"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/limits"
	"github.com/ringctl/ringctl/engine/internal/app/machine"
	"github.com/ringctl/ringctl/engine/internal/app/ports"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/upkeep/backup"
)

const backupHelp = `Back up a running tempod, with its recent spans, and check the result.

  tempod backup --to DIR [FLAG...]                  add a backup to DIR
  tempod backup list --from DIR                     list the backups and tenants
  tempod backup check --from DIR                    read the backups to find damage
  tempod backup prune --from DIR --keep-within 7d   delete earlier backups

Pass the same --config.file, --data.dir and other flags as to the running
tempod. Each backup copies only what is new. To get the data back, see
tempod restore --help.

Pruning deletes only objects that these backups have written, and keeps a backup
that is being restored. With --dry-run it lists every object that it would
delete.

The exit code is 3 if the backup may be incomplete, or if tempod has lost data
since an earlier backup. It is 1 after a failure.

`

// backupCommand holds the flags of tempod backup, of its subcommands, and of tempod restore.
type backupCommand struct {
	backup.Options
	verb               string // backup, list, check, prune or restore
	copy               location
	id, node, output   string
	tenants            listFlag
	bucketOnly, prunes bool
	wait               time.Duration
	rule               backup.Rule
	stdout, stderr     io.Writer // stdout discards the text if the output is JSON
	json               backupReport
}

// cutBackupCommand returns the command that the first arguments name, or nil, and the other arguments.
func cutBackupCommand(args []string) (*backupCommand, []string) {
	if len(args) == 0 || (args[0] != "backup" && args[0] != "restore") {
		return nil, args
	}
	if len(args) > 1 && args[0] == "backup" && slices.Contains([]string{"list", "check", "prune"}, args[1]) {
		args = args[1:]
	}
	return &backupCommand{verb: args[0], wait: 5 * time.Minute, output: "text"}, args[1:]
}

func (b *backupCommand) bindFlags(fs *flag.FlagSet) {
	is := func(verbs ...string) bool { return slices.Contains(verbs, b.verb) }
	fs.StringVar(&b.output, "output", b.output, "print the result in this `FORMAT`: text or json")
	fs.StringVar(&b.output, "o", b.output, "short for --output `FORMAT`")
	if is("backup") {
		b.copy.bindFlags(fs, "to")
		fs.BoolVar(&b.prunes, "prune", false,
			"after the backup, delete the earlier backups that --keep-last and --keep-within do not keep")
		fs.BoolVar(&b.Verify, "verify", false, "read the copied blocks again, and repair what is damaged")
		fs.BoolVar(&b.Overwrite, "overwrite", false,
			"continue even if a tempod has run on the backup location and written blocks there")
		fs.BoolVar(&b.NewSource, "new-source", false,
			"use a location that has backups of another installation, and keep that installation's data")
		fs.BoolVar(&b.ForgetLost, "forget-lost", false,
			"stop including data that tempod has lost and that only earlier backups have")
	} else {
		b.copy.bindFlags(fs, "from")
	}
	if is("backup", "restore") {
		fs.StringVar(&b.node, "node", "",
			"gRPC `HOST:PORT` of a query-frontend, querier or distributor (default: the gRPC port in the configuration)")
		fs.Var((*durationFlag)(&b.wait), "wait", "wait up to this `TIME` for recent spans to reach the bucket")
		fs.BoolVar(&b.bucketOnly, "bucket-only", false,
			"back up or compare only the bucket, without the recent spans; use this if tempod is stopped")
	}
	if is("backup", "prune") {
		fs.IntVar(&b.rule.Last, "keep-last", 0, "keep the last `N` backups; the latest always stays")
		fs.Var((*durationFlag)(&b.rule.Within), "keep-within",
			"keep the backups that are at most this `TIME` older than the latest, such as 7d")
	}
	if is("restore", "check") {
		fs.StringVar(&b.id, "backup", "", "use the backup with this `ID` (default: restore the latest, check all)")
	}
	if is("restore", "prune") {
		fs.BoolVar(&b.DryRun, "dry-run", false, "print what would happen, and change nothing")
	}
	if is("restore") {
		fs.BoolVar(&b.Merge, "merge", false,
			"restore only the missing data into an installation that has data; tempod may be running")
		b.tenants = listFlag{values: &b.Tenants}
		fs.Var(&b.tenants, "tenant", "restore only the tenant with this `ID`; may be given several times")
	}
}

func (b *backupCommand) printHelp(w io.Writer) {
	if b.verb == "restore" {
		fmt.Fprint(w, restoreHelp)
	} else {
		fmt.Fprint(w, backupHelp)
	}
	fs := flag.NewFlagSet(b.verb, flag.ContinueOnError)
	b.bindFlags(fs)
	fs.SetOutput(w)
	fs.PrintDefaults()
}

// checkFlags returns the bucket of the copy, or a mistake in the flags.
func (b *backupCommand) checkFlags(own *config.BucketConfig) (config.BucketConfig, error) {
	c, err := b.copy.bucket(own)
	switch hasRule := b.rule != (backup.Rule{}); {
	case b.output != "text" && b.output != "json":
		err = fmt.Errorf("--output %s: want text or json", b.output)
	case b.tenants.given && len(b.Tenants) == 0: // an unset variable in a script must not select all tenants
		err = errors.New("--tenant is empty; name a tenant, or leave out the flag to restore all")
	case b.bucketOnly && b.node != "":
		err = errors.New("--node has no effect with --bucket-only; leave out one of them")
	case b.verb == "restore" && !b.Merge && (b.bucketOnly || b.node != ""):
		err = errors.New("--node and --bucket-only have no effect without --merge")
	case b.wait <= 0:
		err = errors.New("--wait must be above 0; --bucket-only leaves out the recent spans")
	case b.rule.Last < 0 || b.rule.Within < 0 || (b.verb == "prune" && !hasRule):
		err = errors.New("choose the backups to keep: set --keep-last or --keep-within above 0")
	case b.verb == "backup" && hasRule && !b.prunes:
		err = errors.New("--keep-last and --keep-within have no effect without --prune")
	}
	return c, err
}

// run runs the command and returns its exit code.
func (b *backupCommand) run(ctx context.Context, cfg *config.Config, stdout, stderr io.Writer) int {
	b.stdout, b.stderr = stdout, stderr
	if b.output == "json" {
		b.stdout = io.Discard
	}
	code, err := b.checkAndDispatch(ctx, cfg)
	b.json.Command, b.json.ExitCode, b.json.DryRun = b.verb, code, b.DryRun
	if err != nil {
		b.json.Error = err.Error()
		fmt.Fprintf(stderr, "tempod: %v\n", err)
	} else if b.DryRun {
		fmt.Fprintln(b.stdout, "dry run: nothing was changed")
	}
	if b.output != "json" {
		return code
	}
	if err := b.json.write(stdout); err != nil {
		fmt.Fprintf(stderr, "tempod: print the result: %v\n", err)
		return exitFailed
	}
	return code
}

func (b *backupCommand) checkAndDispatch(ctx context.Context, cfg *config.Config) (int, error) {
	place, err := b.checkFlags(&cfg.Storage.Trace.BucketConfig)
	if err != nil {
		return exitUsage, err
	}
	code, err := b.dispatch(ctx, cfg, &place)
	if err != nil {
		return exitFailed, err
	}
	return code, nil
}

func (b *backupCommand) dispatch(ctx context.Context, cfg *config.Config, place *config.BucketConfig) (int, error) {
	if b.verb == "backup" || b.verb == "restore" {
		if err := b.describeInstallation(ctx, cfg); err != nil {
			return 0, err
		}
	}
	if b.verb == "backup" {
		return b.backUp(ctx, cfg, place)
	}
	var c *backup.Copy
	stored, err := buckets.OpenExisting(ctx, place)
	if err == nil {
		c, err = backup.Open(ctx, stored)
	}
	if err != nil {
		return 0, fmt.Errorf("%s: %w", b.copy.asSource(), err)
	}
	if b.verb == "prune" {
		return exitOK, b.printPruned(c.Prune(ctx, b.rule, time.Now(), b.DryRun))
	}
	current, err := c.Status(ctx, b.id)
	if err != nil {
		return 0, err
	}
	b.printStatus(current, time.Now())
	switch b.verb {
	case "list":
		return b.list(ctx, c)
	case "check":
		return b.check(ctx, c)
	}
	return b.restore(ctx, cfg, c)
}

// describeInstallation sets the options that follow from the configuration.
func (b *backupCommand) describeInstallation(ctx context.Context, cfg *config.Config) (err error) {
	b.Began, b.Progress, b.Evicts = time.Now(), printProgress(b.stderr), cfg.Worker.Compaction.MinFreePercent > 0
	b.Location, b.Disk, b.Warn = buckets.Location(cfg), buckets.RestoreDisk(cfg), b.warn
	if machine.CannotCreate(filepath.Join(os.TempDir(), "tempod-backup")) { // as in a container with a read-only root
		b.Scratch = cfg.Storage.Trace.WAL.Path
	}
	log, _ := newLogger(&cfg.Server, b.stderr)
	b.Rules = limits.NotedRules(cfg, log)
	if user := &cfg.Overrides.User; user.Enabled && user.Client.Backend != "" {
		b.Limits, err = buckets.OpenBucket(ctx, &user.Client)
		if err != nil {
			return fmt.Errorf("overrides.user_configurable_overrides.client: %w", err)
		}
	}
	return nil
}

func (b *backupCommand) backUp(ctx context.Context, cfg *config.Config, to *config.BucketConfig) (int, error) {
	src, err := buckets.ExistingBucket(ctx, cfg)
	if err != nil {
		return 0, err
	}
	dst, r, err := b.addBackup(ctx, cfg, src, to)
	if err := backup.Note(ctx, src, b.Began, err == nil && len(r.Missing) == 0); errors.Is(err, backup.ErrClock) {
		r.Clock = cmp.Or(r.Clock, err)
	} else if err != nil {
		b.warn(fmt.Sprintf(
			"cannot record the time of this backup in the bucket, so alerts on the backup age will not see it: %v", err))
	}
	if err != nil {
		return 0, fmt.Errorf("%w\nearlier backups are kept", err)
	}
	var pruned backup.Pruned
	switch {
	case r.Clock != nil && b.prunes:
		err = fmt.Errorf("the backup was created, but nothing is pruned, because %w", r.Clock)
	case r.Clock != nil:
		b.warn(r.Clock.Error())
	case b.prunes:
		var c *backup.Copy
		if c, err = backup.Open(ctx, dst); err == nil {
			pruned, err = c.Prune(ctx, b.rule, time.Now(), false)
		}
	}
	fmt.Fprintf(b.stdout, "backup %s\nblocks: %d in the backup, %d copied and checked (%s), %d removed\n",
		r.ID, r.Blocks, r.Copied, backup.Megabytes(r.Bytes), pruned.Blocks)
	code := b.report(r, "the backup")
	if len(r.Missing) == 0 && b.bucketOnly {
		fmt.Fprintln(b.stdout, "the backup has the spans of the bucket, without the recent ones")
	} else if code == exitOK && r.Clock == nil {
		fmt.Fprintf(b.stdout,
			"the backup has every span that was acknowledged before %s\n", b.Began.UTC().Format(time.RFC3339))
	}
	fmt.Fprintf(b.stdout, "to restore, run tempod restore %s with the flags of the new tempod\n", b.copy.asSource())
	if b.prunes {
		err = b.printPruned(pruned, err)
	}
	return code, err
}

func (b *backupCommand) addBackup(
	ctx context.Context, cfg *config.Config, src bucket.Bucket, to *config.BucketConfig,
) (dst bucket.Bucket, r backup.Result, err error) {
	if to.Backend == "local" {
		b.Stopped, err = hasStopped(filepath.Join(to.Local.Path, "..", "wal"))
		if err != nil && filepath.Base(to.Local.Path) == "blocks" {
			return nil, r, fmt.Errorf("a tempod is using the destination (%w); choose another destination; "+
				"to restore a backup, use tempod restore", err)
		}
	}
	dst, err = buckets.OpenBucket(ctx, to)
	if err == nil && !b.bucketOnly {
		b.Missing, err = b.flush(ctx, cfg, src)
	}
	if err == nil {
		r, err = backup.Run(ctx, src, dst, b.Options)
	}
	return dst, r, err
}

// flush makes the running processes upload their recent spans, and returns what they have not. The older spans are
// worth a backup also then, so only a mistake in the flags is an error.
func (b *backupCommand) flush(ctx context.Context, cfg *config.Config, src bucket.Bucket) ([]string, error) {
	nodes, err := ports.DialNodes(ctx, cfg, slog.New(slog.DiscardHandler))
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
		return []string{"the recent spans, because " + node + " is not a tempod"}, nil
	default:
		return []string{fmt.Sprintf("the recent spans, because no tempod responds at %s; give this command the flags of "+
			"the running tempod, name its gRPC port with --node, or use --bucket-only if tempod is stopped: %s",
			node, status.Convert(err).Message())}, nil
	}
	ids, err := bucket.ClusterIDs(ctx, src)
	if theirs := response.GetClusterIds(); err == nil && len(theirs) > 0 && !slices.Contains(ids, theirs[0]) {
		err = fmt.Errorf("the tempod at %s uses another bucket than these flags name; give this command the same "+
			"--config.file and --data.dir", node)
	}
	return response.GetMissing(), err
}
