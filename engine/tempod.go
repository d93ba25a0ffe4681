package engine

import (
	"context"
	"io"
	"log/slog"

	"github.com/ringctl/ringctl/engine/internal/app/assembly"
	"github.com/ringctl/ringctl/engine/internal/app/cli"
)

// Engine is one tempod process, for programs that run it in a goroutine of their own. Others use [Start]. Create it
// with [Open]. It has these methods:
//
//	Run(ctx context.Context) error  // serves until ctx ends, and then shuts down
//	Ready() error                   // returns nil once it accepts requests, and otherwise the reason
//	Addr(listener string) string    // as Process.Addr
//	ReadyLine() string              // lists all addresses
type Engine = assembly.Engine

// BuildInfo is the response of /api/status/buildinfo.
type BuildInfo = assembly.BuildInfo

// Open binds every port, opens the storage, and connects the components of the configured target.
// Nothing is served before Run. When it fails, or ctx ends first, it closes what it has opened. An ingester or
// live-store on a used disk is opened although ctx ends, so that Run can upload the spans that a crash has left.
func Open(ctx context.Context, cfg Config, log *slog.Logger) (*Engine, error) {
	return assembly.Open(ctx, cfg, log, assembly.Process{Build: buildInfo()})
}

// Main runs the tempod command until ctx ends and returns the exit code. The ready
// line goes to stdout, logs and errors to stderr.
func Main(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	return cli.Main(ctx, buildInfo(), args, stdout, stderr)
}
