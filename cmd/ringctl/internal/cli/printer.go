package command

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

// printer writes documents to standard output and messages to standard error.
type printer struct {
	env              Env
	output, color    string
	noHeaders, quiet bool
	format           render.Format // parsed from output
	said             []string      // by once
}

func (p *printer) addFlags(f *pflag.FlagSet) {
	f.StringVarP(&p.output, "output", "o", "table", "output `format`: table, wide, json, yaml, name, csv, jsonpath=…, go-template=…")
	f.BoolVar(&p.noHeaders, "no-headers", false, "omit the header line of tables and CSV")
	f.StringVar(&p.color, "color", "auto", "use colors: auto, always, never")
	f.BoolVarP(&p.quiet, "quiet", "q", false, "print only errors to stderr")
}

func (p *printer) parseFlags() error {
	var err error
	if p.format, err = render.ParseFormat(p.output); err != nil {
		return usageError("%w", err)
	}
	if !slices.Contains([]string{"auto", "always", "never"}, p.color) {
		return usageError("invalid --color %q: use auto, always or never", p.color)
	}
	return nil
}

// useColor decides by flag, then environment, then terminal.
func (p *printer) useColor(terminal bool) bool {
	switch p.color {
	case "always":
		return true
	case "never":
		return false
	}
	if p.env.Getenv("NO_COLOR") != "" || p.env.Getenv("TERM") == "dumb" {
		return false
	}
	if v := p.env.Getenv("CLICOLOR_FORCE"); v != "" && v != "0" {
		return true
	}
	return terminal
}

func (p *printer) colorStdout() bool { return p.useColor(p.env.StdoutTerminal) }
func (p *printer) colorStderr() bool { return p.useColor(p.env.StderrTerminal) }

// width returns the width that the output to a stream must fit; 0 for a pipe or a file, and with -o wide.
func (p *printer) width(terminal bool) int {
	if !terminal || p.env.Width == nil || p.format.Wide() {
		return 0
	}
	return p.env.Width()
}

// toStderr prints a line to standard error, wrapped in a terminal.
func (p *printer) toStderr(line string) {
	fmt.Fprintln(p.env.Stderr, render.Wrap(line, p.width(p.env.StderrTerminal)))
}

// message prints a line to standard error unless --quiet is set.
func (p *printer) message(format string, args ...any) {
	if p.quiet {
		return
	}
	for i, a := range args {
		if err, ok := a.(error); ok { // perhaps with text from the network; snapshots are clean
			args[i] = render.Clean(err.Error())
		}
	}
	p.toStderr(fmt.Sprintf(p.asTyped(format), args...))
}

// asTyped names the plugin of kubectl in the commands that a text suggests. It is only for ringctl's own words, never
// for data that a cluster has stored.
func (p *printer) asTyped(text string) string {
	if !p.env.Plugin {
		return text
	}
	return strings.ReplaceAll(text, "ringctl ", "kubectl ring ")
}

// once is message for a line that a watch or a wait would repeat.
func (p *printer) once(format string, args ...any) {
	text := render.Clean(fmt.Sprintf(format, args...))
	if !slices.Contains(p.said, text) {
		p.said = append(p.said, text)
		p.message("%s", text)
	}
}

// notes prints lines that explain a table. Other formats have them as fields.
func (p *printer) notes(lines ...string) {
	for i := 0; p.format.ForPeople() && i < len(lines); i++ {
		p.message("%s", lines[i])
	}
}

// print writes a document in the chosen format.
func (p *printer) print(d *render.Document) error { return p.write(d, p.noHeaders, false) }

// printNext writes one document of a sequence: JSON takes one line.
func (p *printer) printNext(d *render.Document, noHeaders bool) error {
	return p.write(d, noHeaders || p.noHeaders, true)
}

func (p *printer) write(d *render.Document, noHeaders, sequence bool) error {
	l := render.Layout{NoHeaders: noHeaders, Color: p.colorStdout(), Width: p.width(p.env.StdoutTerminal)}
	err := p.format.Write(p.env.Stdout, d, l, sequence)
	p.notes(d.Notes...)
	if d.Table == nil {
		return err
	}
	if dropped := d.Table.Dropped(l); len(dropped) > 0 {
		p.notes(render.Paint(p.colorStderr(), render.Dim, "-o wide also shows "+strings.Join(dropped, ", ")))
	}
	return err
}

// source prints whose view is shown, its age, how it was obtained, and the heartbeat timeouts in use.
func (p *printer) source(s *model.Snapshot) {
	if !p.format.ForPeople() {
		return
	}
	line := "view of " + s.From
	if s.Addr != s.From {
		line += " (" + s.Addr + ")"
	}
	line += fmt.Sprintf(", %s, %s", s.Mode, s.At.UTC().Format("2006-01-02 15:04:05Z"))
	if s.Label != "" {
		line += ", label " + s.Label
	}
	if timeouts := document.Timeouts(s); timeouts != "" {
		line += ", " + timeouts
	}
	if s.Note != "" {
		line += "; " + s.Note
	}
	p.message("%s", render.Paint(p.colorStderr(), render.Dim, line))
	p.notes(document.Caveats(s)...)
}

// headlineText returns the headline for the top of a table. Other formats have it as a field, and a table without
// headers is read by a program.
func (p *printer) headlineText(h *model.Headline) string {
	if !p.format.ForPeople() || p.noHeaders {
		return ""
	}
	return document.HeadlineText(h, p.colorStdout(), p.width(p.env.StdoutTerminal))
}

// headline prints the headline before all notes, so that it is also the first line of a terminal.
func (p *printer) headline(h *model.Headline) error {
	_, err := io.WriteString(p.env.Stdout, p.headlineText(h))
	if p.format.ForPeople() {
		p.notes(h.Caveats()...)
	}
	return err
}
