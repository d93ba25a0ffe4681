// Package migration reports what tempod would do with the bucket of a Grafana Tempo.
package migration

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"text/tabwriter"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/sharedbucket"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

// Report is the result of Check.
type Report struct {
	Findings []string // each needs a decision of the operator
	Minor    []string // differences in tuning
	rows     []string // cells separated by tabs
}

// fate is the treatment of a block.
type fate int

const (
	read fate = iota
	deleted
	exempt
	unreadable
)

var fates = [...]struct{ cell, finding string }{
	read:       {"read", ""},
	deleted:    {"deleted", "older than the retention, would be deleted"},
	exempt:     {"read, kept", "older than the default retention, kept until block_retention is set"},
	unreadable: {"not read", "cannot be read, so queries over that time fail or are partial"},
}

// class identifies a row of a tenant.
type class struct {
	format string
	fate   fate
}

// Check lists the blocks of an unwrapped bucket, and changes nothing. rules returns the settings of a tenant.
func Check(ctx context.Context, b bucket.Bucket, now time.Time, rules func(tenantID string) compactor.Config) (*Report, error) {
	tenants, err := catalog.NewScanner(sharedbucket.Wrap(b, false)).Scan(ctx, "")
	if err != nil {
		return nil, err
	}
	r := new(Report)
	for _, id := range slices.Sorted(maps.Keys(tenants)) {
		if err := tenants[id].ReadError; err != nil {
			return nil, fmt.Errorf("tenant %s: %w", id, err)
		}
		r.addTenant(id, classify(tenants[id], now, rules(id)), rules(id).Retention)
	}
	if len(r.rows) == 0 {
		r.Findings = append(r.Findings, "the bucket has no blocks: check its name and prefix")
	}
	exposed, err := sharedbucket.Exposed(ctx, b)
	if len(exposed) > 0 {
		r.Findings = append(r.Findings,
			fmt.Sprintf(
				"Tempo sees %d of tempod's blocks, which make its trace lookups fail: run tempod migrate hide", len(exposed)))
	}
	return r, err
}

// classify returns the end times of the blocks in each class.
func classify(h *catalog.TenantBlocks, now time.Time, rules compactor.Config) map[class][]time.Time {
	ends := map[class][]time.Time{}
	add := func(c class, end time.Time) { ends[c] = append(ends[c], end) }
	for _, m := range h.Metas() {
		add(class{cmp.Or(m.Format, "tempod"), fateOf(m, now, rules)}, m.End)
	}
	for _, f := range h.Foreign {
		add(class{strconv.Quote(f.Format), unreadable}, f.End)
	}
	for _, d := range h.Damaged {
		add(class{"damaged", unreadable}, d.Modified)
	}
	return ends
}

func fateOf(m *block.Meta, now time.Time, rules compactor.Config) fate {
	switch {
	case !compactor.Removable(now, m, rules):
		return read
	case rules.Exempts(m):
		return exempt
	}
	return deleted
}

func (r *Report) addTenant(id string, ends map[class][]time.Time, retention time.Duration) {
	kept := "none"
	if retention > 0 {
		kept = fmt.Sprintf("%gh", retention.Hours())
	}
	order := func(a, b class) int { return cmp.Or(cmp.Compare(a.format, b.format), cmp.Compare(a.fate, b.fate)) }
	day := func(t time.Time) string { return t.UTC().Format(time.DateOnly) }
	for _, c := range slices.SortedFunc(maps.Keys(ends), order) {
		times, f := ends[c], fates[c.fate]
		slices.SortFunc(times, time.Time.Compare)
		r.rows = append(r.rows,
			fmt.Sprintf("%s\t%s\t%s\t%d\t%s\t%s\t%s", id, kept, c.format, len(times), day(times[0]), day(times[len(times)-1]), f.cell))
		if f.finding != "" {
			r.Findings = append(r.Findings, fmt.Sprintf("tenant %s, %s blocks (%d): %s", id, c.format, len(times), f.finding))
		}
	}
}

// Write prints the report for people.
func (r *Report) Write(w io.Writer) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "TENANT\tRETENTION\tFORMAT\tBLOCKS\tOLDEST\tNEWEST\tIN TEMPOD")
	for _, row := range r.rows {
		fmt.Fprintln(table, row)
	}
	fmt.Fprintf(table, "\nfindings: %d\n", len(r.Findings))
	for _, f := range r.Findings {
		fmt.Fprintln(table, "*", f)
	}
	if len(r.Minor) > 0 {
		fmt.Fprintf(table, "\nminor differences: %d (tempod --config.verify names each key)\n", len(r.Minor))
	}
	for _, difference := range r.Minor {
		fmt.Fprintln(table, "*", difference)
	}
	return table.Flush()
}
