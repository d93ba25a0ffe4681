package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/pflag"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/monitor"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/support/secret"
)

// Failure is the error of a command: a document of kind Error.
type Failure struct {
	// Code is the name of the exit code, such as "not-found".
	Code     string `json:"code"`
	ExitCode int    `json:"exitCode"`
	Message  string `json:"message"`
	Hint     string `json:"hint,omitempty"`
}

// ExitCode prints an error and returns its exit code.
func (p *Printer) ExitCode(ctx context.Context, err error) int {
	if err == nil {
		return model.CodeOK.Exit()
	}
	if nagios, ok := errors.AsType[monitor.State](err); ok {
		return nagios.Exit
	}
	code, message, hint := model.CodeOf(err), strings.TrimSpace(err.Error()), p.AsTyped(model.HintOf(err))
	_, typed := errors.AsType[*model.Error](err)
	if _, unreachable := errors.AsType[*client.UnreachableError](err); unreachable {
		typed = true
	}
	switch {
	case errors.Is(ctx.Err(), context.Canceled):
		code, message, hint = model.CodeInterrupted, "interrupted", ""
	case !typed && ctx.Err() == nil && !errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, context.Canceled):
		code = model.CodeUsage // every other error is about flags or files
	}
	if p.wantsJSON() {
		// It goes to standard error, so that a program never takes it for an empty result.
		d := &render.Document{Kind: "Error", Data: Failure{code.String(), code.Exit(), message, hint}}
		asJSON, _ := render.ParseFormat("json")
		_ = asJSON.Write(secret.Writer(p.env.Stderr), d, render.Layout{}, true) // the exit code remains
		return code.Exit()
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		fmt.Fprintln(p.env.Stderr, secret.HideInURLs(message))
		return code.Exit()
	}
	prefix := "error:"
	switch code {
	case model.CodeNo:
		prefix = "no:"
	case model.CodeRefused:
		prefix = "refused:"
	default:
	}
	p.ToStderr(render.Paint(p.ColorStderr(), render.Bad, prefix) + " " + render.Clean(message))
	if hint != "" {
		p.ToStderr("hint: " + render.Clean(hint))
	}
	return code.Exit()
}

// wantsJSON reports whether the output format is JSON. It reads the arguments again, because a mistake in them may
// have ended the parsing before the flag.
func (p *Printer) wantsJSON() bool {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	output := flags.StringP("output", "o", p.env.Getenv("RINGCTL_OUTPUT"), "")
	_ = flags.Parse(p.env.Args) // the command has reported what is wrong with them
	return *output == "json"
}
