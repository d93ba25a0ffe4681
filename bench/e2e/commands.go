//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/internal/testing/terminal"
)

// output runs a program, and fails unless its exit code is 0.
func (s *site) output(ctx context.Context, args ...string) ([]byte, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Env, cmd.Stderr = s.environment(), &stderr
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%s: %w\n%.2000s%.2000s", strings.Join(args, " "), err, &stderr, out)
	}
	return out, err
}

// environment keeps the saved clusters and the variables of the user away from ringctl.
func (s *site) environment() []string { return []string{"HOME=" + s.dir, "XDG_CONFIG_HOME=" + s.dir} }

// ringctl returns a command line of the ringctl beside tempod. It finds everything through the gossip port.
func (s *site) ringctl(args ...string) []string {
	return append([]string{filepath.Join(filepath.Dir(s.tempod), "ringctl"), "--seeds", s.far.addr["gossip"]}, args...)
}

// commands returns the operations of ringctl.
func (s *site) commands() []operation {
	// The output of a command must contain a text a number of times.
	command := func(name, text string, want int, args ...string) operation {
		return operation{name: "ringctl " + name, run: func(ctx context.Context) error {
			out, err := s.output(ctx, s.ringctl(slices.Concat(strings.Fields(name), args)...)...)
			return atLeast(want, bytes.Count(out, []byte(text)), err)
		}}
	}
	id, limit := s.near.processes[0].id, "--limit="+strconv.Itoa(s.results)
	load := command("traces import", fmt.Sprintf(`"traces": %d,`, s.results), 1, s.file("export"), "-o=json")
	load.before = func(ctx context.Context) error {
		if _, err := os.Stat(s.file("export")); err == nil {
			return nil
		}
		_, err := s.output(ctx, s.ringctl("traces", "export", searchQuery, limit, "--file", s.file("export"))...)
		return err
	}
	all := []operation{
		command("status", "ingester", 1),
		command("members", id, 1, "ingester"),
		command("lookup", id, 1, s.trace),
		command("doctor", "FindingList", 1, "--fail-on=never", "--window=0", "-o=json"),
		command("tenants", "single-tenant", 1, "--window=1s"),
		command("queries", "QueryFormList", 1, "--recent", "-o=json"),
		command("traces get", `"depth"`, len(s.sample.spans), s.trace, "-o=json"),
		command("traces search", "\n", s.results, searchQuery, limit),
		command("traces metrics", "frontend", 1, metricsQuery),
		command("traces services", "frontend", 1),
		command("traces compare", "TraceComparison", 1, "{duration>20ms}", "-o=json"),
		command("traces why", "TraceOrigins", 1, "-o=json"),
		command("traces map", "frontend", 1),
		command("traces size", "attribute", 1),
		command("traces export", "\n", s.results, searchQuery, limit),
		load,
	}
	if _, err := exec.LookPath("tmux"); err == nil {
		all = append(all, operation{name: "ringctl top, first screen", run: s.openDashboard})
	}
	return all
}

// openDashboard waits until the dashboard shows a ring.
func (s *site) openDashboard(ctx context.Context) error {
	args := slices.Concat([]string{"env", "-i", "TERM=xterm-256color"}, s.environment(), s.ringctl("top", "--observe"))
	t, err := terminal.Open(ctx, terminal.Config{Args: args})
	if err != nil {
		return err
	}
	_, err = t.Wait(ctx, func(screen string) bool { return strings.Contains(screen, "ingester") })
	return errors.Join(err, t.Close()) //nolint:contextcheck // the terminal must also close after ctx has ended
}

// backups returns a first backup to the bucket, and its restore into an empty directory.
func (s *site) backups() []operation {
	var runs, blocks int
	var restored string
	location := func() string { return fmt.Sprintf("s3://%s/%d", storeBucket, runs) }
	backUp := func(ctx context.Context) (err error) {
		runs++
		blocks, err = s.backUp(ctx, location())
		return atLeast(1, blocks, err)
	}
	prepare := func(ctx context.Context) (err error) {
		if restored, err = os.MkdirTemp(s.dir, "restored"); err != nil || runs > 0 {
			return err
		}
		return backUp(ctx)
	}
	restore := func(ctx context.Context) error {
		got, err := s.copyBlocks(ctx, "restore", "--from", location(), "--data.dir", restored)
		return atLeast(blocks, got, err)
	}
	return []operation{{name: "tempod backup", run: backUp}, {name: "tempod restore", before: prepare, run: restore}}
}

func (s *site) backUp(ctx context.Context, to string) (blocks int, err error) {
	return s.copyBlocks(ctx, "backup", "--to", to, "--node", s.far.addr["grpc"], "--storage.local-path", s.near.data,
		"--data.dir", filepath.Join(s.dir, "data", s.near.processes[0].id))
}

// copyBlocks runs a backup or a restore, and returns the number of blocks that it has copied.
func (s *site) copyBlocks(ctx context.Context, args ...string) (int, error) {
	out, err := s.output(ctx, slices.Concat([]string{s.tempod}, args,
		[]string{"--config.file", s.file("bucket.yaml"), "-o", "json"})...)
	if err != nil {
		return 0, err
	}
	report, err := decode[struct {
		Result struct {
			Copied int `json:"copied_blocks"`
		}
	}](out)
	return report.Result.Copied, err
}
