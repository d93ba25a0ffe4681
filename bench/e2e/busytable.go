//go:build linux

package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// printBusy prints a table with a column for each run.
func printBusy(out io.Writer, c busyConfig, runs []*busyRun) error {
	var b strings.Builder
	row := func(name string, cell func(*busyRun) any) {
		fmt.Fprintf(&b, "| %s |", name)
		for _, r := range runs {
			fmt.Fprintf(&b, " %v |", cell(r))
		}
		b.WriteByte('\n')
	}
	durations := func(name string, without func(refresh) bool) {
		row(name+": median, p99 ms", func(r *busyRun) any {
			list := slices.DeleteFunc(r.dashboard.since(0), without)
			return fmt.Sprintf("%d, %d", milliseconds(list, 50), milliseconds(list, 99))
		})
	}
	fmt.Fprintf(&b, "%d spans and %g queries a second for %s; object storage takes %s to the first byte\n\n",
		c.rate, c.qps, c.duration, firstByte)
	row("", func(r *busyRun) any { return r.name })
	fmt.Fprintf(&b, "|---|%s\n", strings.Repeat("---|", len(runs)))
	row("CPU, s", func(r *busyRun) any { return fmt.Sprintf("%.1f", r.cpu.Seconds()) })
	if c.qps > 0 {
		for i, p := range panels {
			durations(p.name, func(q refresh) bool { return q.panel != i })
		}
		durations("all queries", func(refresh) bool { return false })
		row("failed or partial", func(r *busyRun) any {
			all := r.dashboard.since(0)
			return fmt.Sprintf("%d of %d", len(slices.DeleteFunc(all, func(q refresh) bool { return q.err == nil })), len(all))
		})
	}
	row("peak memory, MB", func(r *busyRun) any { return megabytes(r.peaks) })
	row("local disk at the end, MB", func(r *busyRun) any { return megabytes(r.disks) })
	row("GETs", func(r *busyRun) any { return r.gets })
	row("read from the bucket, MB", func(r *busyRun) any { return fmt.Sprintf("%.1f", float64(r.bytes)/1e6) })
	row("spans", func(r *busyRun) any { return r.spans })
	row("sent in, s", func(r *busyRun) any { return fmt.Sprintf("%.0f", r.sent.took.Seconds()) })
	row("retried exports", func(r *busyRun) any { return r.sent.retries })
	row("the count is exact", func(r *busyRun) any { return r.exact })
	_, err := io.WriteString(out, b.String())
	return err
}

// megabytes lists a size for each process.
func megabytes(sizes []int64) string {
	var each []string
	for _, size := range sizes {
		each = append(each, fmt.Sprint(size>>20))
	}
	return strings.Join(each, ", ")
}
