package backup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
)

const (
	// leaseInfix stands between the ID of a backup and a hash of the restore's target in the name of a lease. It lies
	// among the manifests, so that a restore by another user creates no directory that the nightly job cannot read.
	leaseInfix = ".reading-"
	// leaseLife lets an operator repeat a restore that was interrupted, which needs the same backup.
	leaseLife = 7 * 24 * time.Hour
)

// Lease is an empty object in the copy that keeps pruning away from a backup while it is restored.
//
// Buckets have no locks, so each side writes first and reads afterwards. A restore writes its lease, and then makes
// sure that the manifest is still there. Pruning removes the manifests, and then lists the leases again before it
// removes any data. So either the restore fails before it has begun, or pruning sees the lease and stops.
type Lease struct {
	Backup string    `json:"backup"`
	Object string    `json:"object"`
	Until  time.Time `json:"until"`
}

// leases returns the leases that hold at a time, and the names of those that have ended.
func (l listing) leases(now time.Time) (held []Lease, ended []string) {
	for _, o := range l.below(runPrefix) {
		id, _, ok := strings.Cut(strings.TrimPrefix(o.Name, runPrefix), leaseInfix)
		if !ok || !runID.MatchString(id) {
			continue
		}
		if until := o.Modified.Add(leaseLife).UTC(); now.Before(until) {
			held = append(held, Lease{id, o.Name, until})
		} else {
			ended = append(ended, o.Name)
		}
	}
	return held, ended
}

// checkLeases lists the leases again, and fails if one is for a backup that pruning does not keep.
func (p *pruning) checkLeases(ctx context.Context) error {
	runs, err := list(ctx, p.b, runPrefix)
	if err != nil {
		return err
	}
	held, _ := runs.leases(p.now)
	for _, l := range held {
		if !p.needed[runPrefix+l.Backup+manifestSuffix] {
			return fmt.Errorf("no block is removed, because a restore is reading backup %s; "+
				"prune again when the restore has finished, or remove %s if the restore was abandoned", l.Backup, l.Object)
		}
	}
	return nil
}

func (r *restore) leaseName() string {
	target := strings.Join(slices.Concat([]string{r.Location}, r.Tenants), "\n")
	return fmt.Sprintf("%s%s%s%08x", runPrefix, r.m.ID, leaseInfix, checksum.Of([]byte(target)))
}

// takeLease protects the backup. A copy that may only be read is restored without that.
func (r *restore) takeLease(ctx context.Context) error {
	manifest := runPrefix + r.m.ID + manifestSuffix
	if r.DryRun || !r.from.has(manifest) { // a copy without manifests is never pruned
		return nil
	}
	err := r.from.b.Put(ctx, r.leaseName(), strings.NewReader(""), 0)
	r.isLeased = err == nil || r.from.has(r.leaseName())
	if !r.isLeased {
		r.warn(fmt.Sprintf(
			"cannot mark the backup as being restored, so do not prune the backups until the restore has finished: %v", err))
	}
	_, err = r.from.b.Stat(ctx, manifest)
	if errors.Is(err, bucket.ErrNotFound) {
		r.endLease(ctx)
		return fmt.Errorf("backup %s has just been pruned; repeat the command with a later backup", r.m.ID)
	}
	return err
}

func (r *restore) endLease(ctx context.Context) {
	if !r.isLeased {
		return
	}
	if err := r.from.b.Delete(ctx, r.leaseName()); err != nil {
		r.note("pruning keeps this backup for seven more days, because its restore marker cannot be removed: %v", err)
	}
}
