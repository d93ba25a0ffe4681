package cli

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"runtime/debug"
	"sync"
	"syscall"

	"github.com/ringctl/ringctl/engine/internal/app/assembly"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/memory"
	"github.com/ringctl/ringctl/internal/support/folderlock"
	"github.com/ringctl/ringctl/internal/support/secret"
)

// Exit codes of tempod.
const (
	exitOK       = 0
	exitFailed   = 1
	exitUsage    = 2
	exitFindings = 3 // of migrate check and backup
)

// Main runs the tempod command until ctx ends and returns the exit code. The ready
// line goes to stdout, logs and errors to stderr.
func Main(ctx context.Context, build assembly.BuildInfo, args []string, stdout, stderr io.Writer) int {
	stderr = secret.Writer(stderr)
	if len(args) > 0 && args[0] == "certs" {
		return createCertificates(args[1:], stdout, stderr)
	}
	var step bucketCommand
	if len(args) > 0 && args[0] == "migrate" {
		if len(args) < 2 || migrateSteps[args[1]] == nil {
			fmt.Fprintln(stderr, "tempod: migrate takes check, hide or unhide, and then the flags of tempod (see tempod --help)")
			return exitUsage
		}
		step, args = migrateSteps[args[1]], args[2:]
	}
	o, err := parseArgs(args, os.LookupEnv, stderr)
	switch {
	case errors.Is(err, flag.ErrHelp):
		return exitOK
	case err != nil:
		fmt.Fprintf(stderr, "tempod: %v\n", err)
		return exitUsage
	case o.version:
		fmt.Fprintln(stdout, assembly.VersionLine(build))
		return exitOK
	case o.health:
		return checkHealth(ctx, o.healthURL, stderr)
	case o.migrate:
		return printMigrated(o.file, stdout, stderr)
	case o.backup != nil:
		o.backup.copy.expand = o.expand
	}
	if err := o.config.Validate(); err != nil {
		fmt.Fprintf(stderr, "tempod: the configuration has mistakes:\n%v\n", err)
		return exitUsage
	}
	if err := config.CheckNodeAccess(&o.config); err != nil && step == nil && o.backup == nil {
		fmt.Fprintf(stderr, "tempod: %v\n", err)
		return exitUsage
	}
	log, level := newLogger(&o.config.Server, stderr)
	if o.verify || step != nil || o.backup != nil {
		log = slog.New(slog.DiscardHandler)
	}
	setMemoryLimit(o.config.Memory, log)
	o.shares.Fit(debug.SetMemoryLimit(-1))
	if o.verify {
		printVerified(&o.config, stdout, stderr)
		return exitOK
	}
	if o.backup != nil {
		return o.backup.run(ctx, &o.config, stdout, stderr)
	}
	if step != nil {
		return step.run(ctx, &o.config, stdout, stderr)
	}
	return serve(ctx, o, assembly.Process{Build: build, LogLevel: level}, log, stdout, stderr)
}

// serve runs the configured components until ctx ends, and returns the exit code.
func serve(ctx context.Context, o *options, p assembly.Process, log *slog.Logger, stdout, stderr io.Writer) int {
	if _, ok := os.LookupEnv("GOGC"); !ok {
		memory.TuneGC(0)
	}
	slog.SetDefault(log)
	for _, w := range o.config.Warnings() {
		log.Warn("configuration: " + w)
	}
	avoidReadOnlyDefaults(o, log)
	following, stopFollowing := context.WithCancel(ctx)
	var follower sync.WaitGroup
	defer follower.Wait()
	defer stopFollowing()
	follower.Go(func() { followMemoryLimit(following, o.config.Memory, memory.FromCgroup, log) })
	if o.stdinEOF {
		var cancel context.CancelFunc
		ctx, cancel = context.WithCancel(ctx)
		defer cancel()
		go func() { // ends with the process
			io.Copy(io.Discard, os.Stdin) //nolint:errcheck // an error is an end too
			cancel()
		}()
	}
	e, err := assembly.Open(ctx, o.config, log, p)
	switch {
	case err != nil && ctx.Err() != nil && errors.Is(err, ctx.Err()):
		log.Info("stopped while starting", "during", err)
		return exitOK
	case err != nil:
		fmt.Fprintf(stderr, "tempod: %v\n%s", err, hint(err))
		return exitFailed
	}
	if err := runAndAnnounce(ctx, e, stdout, log); err != nil {
		fmt.Fprintf(stderr, "tempod: %v\n%s", err, hint(err))
		return exitFailed
	}
	return exitOK
}

// runAndAnnounce runs the engine and prints its ready line once writes succeed.
func runAndAnnounce(ctx context.Context, e *assembly.Engine, stdout io.Writer, log *slog.Logger) error {
	running, ended := context.WithCancel(ctx)
	var announcing sync.WaitGroup
	defer announcing.Wait()
	defer ended()
	announcing.Go(func() {
		if assembly.AwaitWrites(running, e); running.Err() == nil {
			fmt.Fprintln(stdout, e.ReadyLine())
			notifySystemd(log)
		}
	})
	return e.Run(ctx)
}

// printMigrated prints a configuration file of Tempo as one of tempod.
func printMigrated(file string, stdout, stderr io.Writer) int {
	changes, err := config.Migrate(file, stdout)
	if err != nil {
		fmt.Fprintf(stderr, "tempod: %v\n", err)
		return exitUsage
	}
	for _, c := range changes {
		fmt.Fprintln(stderr, c)
	}
	return exitOK
}

// newLogger returns a logger and the variable that sets its level.
func newLogger(c *config.ServerConfig, w io.Writer) (*slog.Logger, *slog.LevelVar) {
	level := new(slog.LevelVar) // info
	if err := level.UnmarshalText([]byte(c.LogLevel)); err != nil {
		level.Set(slog.LevelInfo)
	}
	o := &slog.HandlerOptions{Level: level}
	if c.LogFormat == "json" {
		return slog.New(slog.NewJSONHandler(w, o)), level
	}
	return slog.New(slog.NewTextHandler(w, o)), level
}

// hint returns a line that suggests what to do about an error that ends the process, or nothing.
func hint(err error) string {
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return "hint: another program uses this port; stop it, or choose another port (0 for any free one), see tempod --help\n"
	case errors.Is(err, folderlock.ErrInUse):
		return "hint: another tempod uses this directory; stop it, or choose another " +
			"with --data.dir or storage.trace.wal.path\n"
	case errors.Is(err, os.ErrPermission):
		return "hint: tempod needs to read and write everything in its data directory; if tempod has run as another user, " +
			"correct the owner with chown -R; see --data.dir and storage.trace\n"
	case errors.Is(err, syscall.EROFS):
		return "hint: this directory is read-only; mount a volume there, or choose another " +
			"with --data.dir or storage.trace\n"
	case errors.Is(err, syscall.ELOOP):
		return "hint: this file is a symbolic link, which tempod does not follow; put the file itself there\n"
	case errors.Is(err, errors.ErrUnsupported):
		return "hint: the file system does not support a system call that tempod needs; " +
			"keep --data.dir on a local disk or a block volume\n"
	case errors.Is(err, syscall.ENOSPC):
		return "hint: the disk is full; no acknowledged span is lost; free some space and start tempod again\n"
	}
	return ""
}
