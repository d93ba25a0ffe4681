package cli

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/ringctl/ringctl/engine/internal/upkeep/backup"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

func (b *backupCommand) list(ctx context.Context, c *backup.Copy) (int, error) {
	all, usage, err := c.List(ctx)
	if err != nil {
		return 0, err
	}
	t := tabwriter.NewWriter(b.stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "BACKUP\tBEGAN\tBLOCKS\tSIZE\tNOT IN LATER ONES\tSOURCE\tMAY LACK")
	for _, s := range all {
		fmt.Fprintf(t, "%s\t%s\t%d\t%s\t%s\t%s\t%s\n", s.ID, s.Began.Format(time.RFC3339), s.Blocks,
			backup.Megabytes(s.Bytes), backup.Megabytes(s.Own),
			cmp.Or(s.Source.Location, "unknown"), cmp.Or(humanize.List(s.Missing, 1), "-"))
	}
	for _, id := range c.Unfinished() {
		fmt.Fprintf(t, "run %s is unfinished\n", id)
	}
	if tenants := all[len(all)-1].Tenants; len(tenants) > 0 {
		fmt.Fprintf(t, "tenants in the latest backup: %s\n", humanize.List(tenants, 50))
	}
	fmt.Fprintf(t, "the backup location takes %s\n", backup.Megabytes(usage.Bytes))
	b.json.Backups, b.json.Usage = all, &usage
	return exitOK, t.Flush()
}

func (b *backupCommand) check(ctx context.Context, c *backup.Copy) (int, error) {
	ids := c.IDs()
	if b.id != "" {
		ids = []string{b.id}
	}
	problems, err := c.Check(ctx, ids)
	b.json.Problems = orEmpty(problems)
	for _, p := range problems {
		fmt.Fprintf(b.stderr, "tempod: %s\n", p)
	}
	if err != nil || len(problems) > 0 {
		return exitFindings, err
	}
	fmt.Fprintf(b.stdout, "%s read: no damage\n", humanize.Count(len(ids), "backup"))
	return exitOK, nil
}

func (b *backupCommand) printPruned(p backup.Pruned, err error) error {
	if err != nil {
		return fmt.Errorf("prune: %w", err)
	}
	b.json.Pruned = &p
	fmt.Fprintf(b.stdout, "rule: keep the last %d, and all within %s of the latest\n",
		max(b.rule.Last, 1), humanize.Duration(b.rule.Within))
	for _, l := range p.Restoring {
		fmt.Fprintf(b.stdout, "keep backup %s until its restore has finished, at most until %s; "+
			"if the restore was abandoned, remove %s\n", l.Backup, l.Until.Format(time.RFC3339), l.Object)
	}
	for _, id := range slices.Backward(p.Dropped) {
		fmt.Fprintf(b.stdout, "drop backup %s\n", id)
	}
	for _, o := range p.Objects {
		if b.DryRun || path.Base(o.Name) == "meta.json" { // the log of a nightly job gets one line for each block
			fmt.Fprintf(b.stdout, "remove %s (%s)\n", o.Name, o.Reason)
		}
	}
	if p.Left.OtherObjects > 0 {
		fmt.Fprintf(b.stdout, "left alone: %s (%s) that these backups have no record of\n",
			humanize.Count(p.Left.OtherObjects, "object"), backup.Megabytes(p.Left.OtherBytes))
	}
	fmt.Fprintf(b.stdout, "pruned: %s removed, %s freed; %s kept in %s\n", humanize.Count(p.Blocks, "block"),
		backup.Megabytes(p.Freed), humanize.Count(p.Kept, "backup"), backup.Megabytes(p.Left.Bytes))
	return nil
}
