package cli

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/buckets"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/limits"
	"github.com/ringctl/ringctl/engine/internal/app/tempoconfig"
	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/sharedbucket"
	"github.com/ringctl/ringctl/engine/internal/upkeep/migration"
)

// bucketCommand is a subcommand that works on the bucket. Its exit code counts unless there is an error.
type bucketCommand func(ctx context.Context, cfg *config.Config, b bucket.Bucket, stdout, stderr io.Writer) (int, error)

var migrateSteps = map[string]bucketCommand{
	"check":  checkMigration,
	"hide":   renameBlocks(sharedbucket.Hide),
	"unhide": renameBlocks(sharedbucket.Unhide),
}

func (step bucketCommand) run(ctx context.Context, cfg *config.Config, stdout, stderr io.Writer) (code int) {
	b, err := buckets.ExistingBucket(ctx, cfg)
	if err == nil {
		code, err = step(ctx, cfg, b, stdout, stderr)
	}
	if err != nil {
		fmt.Fprintf(stderr, "tempod: %v\n", err)
		return exitFailed
	}
	return code
}

func renameBlocks(rename func(context.Context, bucket.Bucket) (int, error)) bucketCommand {
	return func(ctx context.Context, _ *config.Config, b bucket.Bucket, stdout, _ io.Writer) (int, error) {
		n, err := rename(ctx, b)
		if err != nil {
			return 0, fmt.Errorf("%w; repeat the command to continue", err)
		}
		fmt.Fprintf(stdout, "blocks changed: %d\n", n)
		return exitOK, nil
	}
}

func checkMigration(ctx context.Context, cfg *config.Config, b bucket.Bucket, stdout, stderr io.Writer) (int, error) {
	log, _ := newLogger(&cfg.Server, stderr)
	rules, err := limits.TenantRules(cfg, log)
	if err != nil {
		return 0, err
	}
	report, err := migration.Check(ctx, b, time.Now(), rules)
	if err != nil {
		return 0, err
	}
	major, minor := tempoconfig.Differences(cfg.Warnings())
	report.Findings = append(report.Findings, major...)
	report.Minor = minor
	if len(report.Findings)+len(minor) > 0 {
		return exitFindings, report.Write(stdout)
	}
	return exitOK, report.Write(stdout)
}
