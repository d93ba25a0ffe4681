package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/ringctl/ringctl/engine/internal/upkeep/backup"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// backupReport holds what --output json prints. A command fills the parts that it has reached.
type backupReport struct {
	Command  string           `json:"command"`
	ExitCode int              `json:"exit_code"`
	Error    string           `json:"error,omitempty"`
	DryRun   bool             `json:"dry_run"`
	Backup   *agedStatus      `json:"backup,omitempty"`
	Result   *backup.Result   `json:"result,omitempty"`
	Backups  []backup.Summary `json:"backups,omitzero"`
	Usage    *backup.Usage    `json:"usage,omitempty"`
	Problems []string         `json:"problems,omitzero"`
	Pruned   *backup.Pruned   `json:"pruned,omitempty"`
	Warnings []string         `json:"warnings"`
}

type agedStatus struct {
	backup.Status
	AgeSeconds *int64 `json:"age_seconds,omitempty"`
}

// write prints the report. Empty lists are [], so that scripts can loop over them.
func (r *backupReport) write(w io.Writer) error {
	r.Warnings = orEmpty(r.Warnings)
	if x := r.Result; x != nil {
		x.Missing, x.Lost, x.Notes, x.LeftOut = orEmpty(x.Missing), orEmpty(x.Lost), orEmpty(x.Notes), orEmpty(x.LeftOut)
	}
	if p := r.Pruned; p != nil {
		p.Dropped, p.Objects, p.Restoring = orEmpty(p.Dropped), orEmpty(p.Objects), orEmpty(p.Restoring)
	}
	for i := range r.Backups {
		r.Backups[i].Missing = orEmpty(r.Backups[i].Missing)
	}
	out := json.NewEncoder(w)
	out.SetIndent("", "  ")
	return out.Encode(r)
}

func orEmpty[T any](list []T) []T { return append([]T{}, list...) }

func (b *backupCommand) warn(text string) {
	b.json.Warnings = append(b.json.Warnings, text)
	fmt.Fprintf(b.stderr, "tempod: %s\n", text)
}

// printStatus prints how old a backup is, and whether there are later backups or runs.
func (b *backupCommand) printStatus(s backup.Status, now time.Time) {
	b.json.Backup = &agedStatus{Status: s}
	which := "the latest"
	if s.ID != s.Latest {
		which = "not the latest (that is " + s.Latest + ")"
	}
	if s.Began.IsZero() {
		fmt.Fprintf(b.stdout, "backup %s is %s; its age is unknown\n", s.ID, which)
	} else {
		b.json.Backup.AgeSeconds = new(int64(now.Sub(s.Began).Seconds()))
		fmt.Fprintf(b.stdout, "backup %s is %s; it began at %s\n", s.ID, which, timeAndAge(s.Began, now))
	}
	if n := len(s.Unfinished); n > 0 {
		b.warn(fmt.Sprintf("%s (failed, or still running) came after backup %s, so newer spans are in no backup; "+
			"the last one began at %s", humanize.Count(n, "unfinished run"), s.Latest,
			timeAndAge(s.Unfinished[n-1].Began, now)))
	}
}

func timeAndAge(t, now time.Time) string {
	const day = 24 * time.Hour
	at, age := t.UTC().Format(time.RFC3339), now.Sub(t)
	switch {
	case age < -time.Minute:
		return at + ", which is in the future by the clock of this machine"
	case age >= 2*day:
		return fmt.Sprintf("%s, %d days ago", at, age/day)
	case age >= time.Hour:
		age = age.Round(time.Minute)
	}
	return at + ", " + humanize.Duration(max(age, 0).Round(time.Second)) + " ago"
}

// report prints what the operator must know about a result, and returns the exit code.
func (b *backupCommand) report(r backup.Result, subject string) int {
	b.json.Result = &r
	for _, note := range r.Notes {
		fmt.Fprintln(b.stdout, note)
	}
	for _, what := range r.Lost {
		fmt.Fprintf(b.stderr, "tempod: the source has lost %s; the backup keeps it\n", what)
	}
	for _, what := range r.Missing {
		fmt.Fprintf(b.stderr, "tempod: %s may lack %s\n", subject, what)
	}
	if len(r.Lost)+len(r.Missing) > 0 {
		return exitFindings
	}
	return exitOK
}

// printProgress returns a function that prints a line every ten seconds.
func printProgress(w io.Writer) func(backup.Result) {
	last := time.Now()
	return func(r backup.Result) {
		if time.Since(last) >= 10*time.Second {
			last = time.Now()
			total := ""
			if r.Blocks > 0 { // a backup does not know it before its end
				total = fmt.Sprint(" of ", r.Blocks)
			}
			fmt.Fprintf(w, "copied %d%s blocks, %s\n", r.Copied, total, backup.Megabytes(r.Bytes))
		}
	}
}
