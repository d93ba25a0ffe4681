package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/support/secret"
)

// Printer writes documents to standard output and messages to standard error.
type Printer struct {
	env              Env
	output, color    string
	noHeaders, Quiet bool
	Format           render.Format // parsed from output
	said             []string      // by Once
}

// AddFlags adds the flags that select the form of the output.
func (p *Printer) AddFlags(f *pflag.FlagSet) {
	f.StringVarP(&p.output, "output", "o", "table", "output `format`: table, wide, json, yaml, name, csv, jsonpath=…, go-template=…")
	f.BoolVar(&p.noHeaders, "no-headers", false, "omit the header line of tables and CSV")
	f.StringVar(&p.color, "color", "auto", "use colors: auto, always, never")
	f.BoolVarP(&p.Quiet, "quiet", "q", false, "print only errors to stderr")
}

// ParseFlags checks these flags, and sets the format.
func (p *Printer) ParseFlags() error {
	var err error
	p.Format, err = render.ParseFormat(p.output)
	if err != nil {
		return UsageError("%w", err)
	}
	if !slices.Contains([]string{"auto", "always", "never"}, p.color) {
		return UsageError("invalid --color %q: use auto, always or never", p.color)
	}
	return nil
}

// useColor decides by flag, then environment, then terminal.
func (p *Printer) useColor(terminal bool) bool {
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

// ColorStdout reports whether standard output gets colors.
func (p *Printer) ColorStdout() bool { return p.useColor(p.env.StdoutTerminal) }

// ColorStderr reports whether standard error gets colors.
func (p *Printer) ColorStderr() bool { return p.useColor(p.env.StderrTerminal) }

// Width returns the width that the output to a stream must fit; 0 for a pipe or a file, and with -o wide.
func (p *Printer) Width(terminal bool) int {
	if !terminal || p.env.Width == nil || p.Format.Wide() {
		return 0
	}
	return p.env.Width()
}

// ToStderr prints a line to standard error, wrapped in a terminal.
func (p *Printer) ToStderr(line string) {
	fmt.Fprintln(p.env.Stderr, render.Wrap(secret.HideInURLs(line), p.Width(p.env.StderrTerminal)))
}

// Message prints a line to standard error unless --quiet is set.
func (p *Printer) Message(format string, args ...any) {
	if p.Quiet {
		return
	}
	for i, a := range args {
		if err, ok := a.(error); ok { // perhaps with text from the network; snapshots are clean
			args[i] = render.Clean(err.Error())
		}
	}
	p.ToStderr(fmt.Sprintf(p.AsTyped(format), args...))
}

// AsTyped names the plugin of kubectl in the commands that a text suggests. It is only for ringctl's own words, never
// for data that a cluster has stored.
func (p *Printer) AsTyped(text string) string {
	if !p.env.Plugin {
		return text
	}
	return strings.ReplaceAll(text, "ringctl ", "kubectl ring ")
}

// Once is [Printer.Message] for a line that a watch or a wait would repeat.
func (p *Printer) Once(format string, args ...any) {
	text := render.Clean(fmt.Sprintf(format, args...))
	if !slices.Contains(p.said, text) {
		p.said = append(p.said, text)
		p.Message("%s", text)
	}
}

// Notes prints lines that explain a table. Other formats have them as fields.
func (p *Printer) Notes(lines ...string) {
	for i := 0; p.Format.ForPeople() && i < len(lines); i++ {
		p.Message("%s", lines[i])
	}
}

// Print writes a document in the chosen format.
func (p *Printer) Print(d *render.Document) error { return p.write(d, p.noHeaders, false) }

// PrintNext writes one document of a sequence: JSON takes one line.
func (p *Printer) PrintNext(d *render.Document, noHeaders bool) error {
	return p.write(d, noHeaders || p.noHeaders, true)
}

func (p *Printer) write(d *render.Document, noHeaders, sequence bool) error {
	l := render.Layout{NoHeaders: noHeaders, Color: p.ColorStdout(), Width: p.Width(p.env.StdoutTerminal)}
	err := p.Format.Write(p.env.Stdout, d, l, sequence)
	p.Notes(d.Notes...)
	if d.Table == nil {
		return err
	}
	if dropped := d.Table.Dropped(l); len(dropped) > 0 {
		p.Notes(render.Paint(p.ColorStderr(), render.Dim, "-o wide also shows "+strings.Join(dropped, ", ")))
	}
	return err
}

// IsBrief reports whether the output is the plain table, which has the answer without the facts behind it.
func (p *Printer) IsBrief() bool { return p.Format.ForPeople() && !p.Format.Wide() }

// Facts prints the inputs of a decision. The plain table has only those that ringctl had to assume.
func (p *Printer) Facts(facts []model.Fact) {
	if p.IsBrief() {
		facts = slices.DeleteFunc(slices.Clone(facts), func(f model.Fact) bool { return f.Source.Known() })
	}
	p.Notes(document.FactLines(facts)...)
}

// Source prints what a reader must know about a view. With -o wide, that includes whose view it is, its age, how it
// was obtained, and the heartbeat timeouts in use.
func (p *Printer) Source(s *model.Snapshot) {
	switch {
	case p.Format.Wide():
		p.Message("%s", render.Paint(p.ColorStderr(), render.Dim, sourceLine(s)))
	case s.Note != "":
		p.Notes(s.Note)
	}
	p.Notes(document.Caveats(s)...)
}

func sourceLine(s *model.Snapshot) string {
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
	return line
}

// HeadlineText returns the headline for the top of a table. Other formats have it as a field, and a table without
// headers is read by a program.
func (p *Printer) HeadlineText(h *model.Headline) string {
	if !p.Format.ForPeople() || p.noHeaders {
		return ""
	}
	return document.HeadlineText(h, p.ColorStdout(), p.Width(p.env.StdoutTerminal))
}

// Headline prints the headline before all notes, so that it is also the first line of a terminal.
func (p *Printer) Headline(h *model.Headline) error {
	_, err := io.WriteString(p.env.Stdout, p.HeadlineText(h))
	if p.Format.ForPeople() {
		p.Notes(h.Caveats()...)
	}
	return err
}
