package backup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

const (
	// restoringSuffix ends the name of the mark that keeps tempod from starting on half a restore. The mark has a line
	// for each selected tenant.
	restoringSuffix = ".restoring"
	// restoredPrefix precedes the ID of an installation whose backups this one may continue.
	restoredPrefix = bucket.ClusterIDPrefix + "restored-"
)

// ErrNotEmpty refuses a restore that would mix two sets of data.
var ErrNotEmpty = errors.New("the destination has data, or a tempod is using it; choose an empty destination, " +
	"or add --merge to restore only the missing data")

// restore holds the state of one restore.
type restore struct {
	Options
	from     *Copy
	m        *Manifest // with the selected tenants, and the newest block first
	to       bucket.Bucket
	has      listing                  // of to, before the restore
	noted    retention.Settings       // those that will apply in to
	live     []*entry                 // the blocks that queries of to read, for a merge
	hidden   map[string][]*block.Meta // the other blocks of to, by tenant
	isSound  map[block.ID]bool        // the blocks of to that a merge has read whole
	deleted  deletions
	room     Space // that blocks may take
	isLeased bool

	mu     sync.Mutex
	result Result
}

// Restore copies a backup into an empty bucket, with all deletions that the copy has, also those of later backups.
// With [Options].Merge it adds the spans, pins and deletions that an installation lacks. It writes nothing to the copy
// but a [Lease], which stays after a failure, so that the restore can be repeated.
//
// Deletions come first, so that no deleted trace appears. Pins and limits are next, because they are small and a disk
// may fill. Blocks follow from the newest to the oldest, as far as they fit.
func (c *Copy) Restore(ctx context.Context, id string, to bucket.Bucket, o Options) (Result, error) {
	m, err := c.Read(ctx, id)
	if err != nil {
		return Result{}, err
	}
	o.Tenants = slices.Compact(slices.Sorted(slices.Values(o.Tenants)))
	if err := m.keepOnly(o.Tenants); err != nil {
		return Result{}, err
	}
	slices.SortStableFunc(m.Blocks, func(a, b *entry) int { return b.Latest.Compare(a.Latest) })
	r := &restore{Options: o, from: c, m: m, to: to, deleted: deletions{}, isSound: map[block.ID]bool{}}
	r.result = Result{ID: m.ID, Blocks: len(m.Blocks), Missing: slices.Concat(m.Missing, c.lackedDeletions(m))}
	for _, setting := range m.needs() {
		r.note("the data needs the setting %s", setting)
	}
	blocks := r.copyBlocks
	if r.Merge {
		blocks = r.mergeBlocks
	}
	steps := []func(context.Context) error{
		r.checkDestination, r.measure, r.takeLease, r.begin, r.copyDeletions, r.copyState, r.inherit, blocks, r.finish,
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return r.result, err
		}
	}
	return r.result, nil
}

func (r *restore) put(ctx context.Context, name string, content []byte) error {
	if r.DryRun {
		return nil
	}
	return put(ctx, r.bucketOf(r.to, name), name, content)
}

func (r *restore) note(format string, args ...any) {
	r.result.Notes = append(r.result.Notes, fmt.Sprintf(format, args...))
}

func (r *restore) warn(text string) {
	if r.Warn != nil {
		r.Warn(text)
	}
}

func (r *restore) markName() string { return runPrefix + r.m.ID + restoringSuffix }

// checkDestination makes sure that the destination is empty, is to be merged into, or has a part of this same restore.
func (r *restore) checkDestination(ctx context.Context) (err error) {
	r.has, err = list(ctx, r.to, "")
	begun := r.has.runs(restoringSuffix)
	switch {
	case err != nil:
		return err
	case len(r.has.below(runPrefix)) > len(begun) || (r.has.isCopy() && !r.Merge):
		return errors.New("the destination holds backups; pass the backup location with --from, " +
			"and the directory to restore into with --data.dir")
	case len(begun) == 0 && !r.Merge && (r.has.hasData() || (!r.Stopped && r.has.hasWorker(r.Began))):
		return ErrNotEmpty
	case len(begun) == 0:
		return nil
	}
	tenants, err := bucket.ReadAll(ctx, r.to, runPrefix+begun[0]+restoringSuffix, maxObject)
	if err != nil {
		return err
	}
	if r.Merge || begun[0] != r.m.ID || !slices.Equal(strings.Fields(string(tenants)), r.Tenants) {
		return errRestoring(ctx, r.to, begun[0])
	}
	return nil
}

// errRestoring describes the unfinished restore of a backup into a bucket.
func errRestoring(ctx context.Context, b bucket.Bucket, id string) error {
	flags := "--backup " + id
	tenants, _ := bucket.ReadAll(ctx, b, runPrefix+id+restoringSuffix, maxObject) // the advice is useful without them
	for t := range strings.FieldsSeq(string(tenants)) {
		flags += " --tenant " + t
	}
	return fmt.Errorf("the restore of a backup into the bucket is unfinished; repeat tempod restore with %s and no "+
		"other selection, or empty the bucket and restore again", flags)
}

// begin keeps tempod from starting on a new bucket, or learns what an installation has.
func (r *restore) begin(ctx context.Context) (err error) {
	if r.from.layer().hasData() {
		r.note(
			"a tempod has run on the backup location; the spans, pins and deletions that it has added are not in any backup")
	}
	if !r.Merge {
		r.noted, err = r.from.notedRetention(ctx, r.m)
		if err != nil || r.has.has(r.markName()) {
			return err
		}
		return r.put(ctx, r.markName(), []byte(strings.Join(r.Tenants, "\n")))
	}
	r.noted, err = retention.Read(ctx, r.to, retention.ObjectName)
	if err != nil {
		return err
	}
	if _, err := r.deleted.add(ctx, r.to, r.Tenants...); err != nil {
		return err
	}
	r.live, r.hidden, err = visibleBlocks(ctx, r.to)
	return err
}

// copyDeletions copies the deletions that the destination lacks.
//
// The copy keeps a deletion for good, but an installation drops it after the retention and a day, and may then accept
// the trace anew. So a merge leaves out a deletion of that age: it would remove spans that no user has deleted. A merge
// also takes all deleted traces out of its blocks, because queries see a new block before they see a new deletion.
func (r *restore) copyDeletions(ctx context.Context) error {
	found, err := r.deleted.add(ctx, r.from.b, r.Tenants...)
	if err != nil {
		return err
	}
	added := 0
	for _, d := range found {
		rules := r.Rules(r.noted, tenantOf(d.name))
		hasEnded := rules.Retention > 0 && r.Began.Sub(d.made) > rules.Retention+rules.WithDefaults().Remember
		if r.has.has(d.name) || (r.Merge && hasEnded) {
			continue
		}
		content, err := readState(ctx, r.from.b, d.name)
		if err != nil {
			return err
		}
		if err := r.put(ctx, d.name, content); err != nil {
			return err
		}
		added++
	}
	if r.Merge && added > 0 {
		r.note("%s of traces restored; ringctl traces deletions lists them", humanize.Count(added, "deletion"))
	}
	return nil
}

// copyState copies pins, limits and the retention. A merge replaces none, and brings back none that a user has ended.
func (r *restore) copyState(ctx context.Context) error {
	isSame, err := r.m.Source.continuesIn(ctx, r.to)
	if err != nil {
		return err
	}
	spansBeforePins := func(a, b file) int { return strings.Compare(b.Name, a.Name) }
	for _, f := range slices.SortedFunc(slices.Values(r.m.State), spansBeforePins) {
		isEnded := r.deleted.endsPin(f.Name, r.has) || (r.Merge && isSame && strings.HasPrefix(f.Name, limitsPrefix))
		if isEnded || (r.Merge && f.Name == retention.ObjectName) {
			continue
		}
		if _, err := readState(ctx, r.bucketOf(r.to, f.Name), f.Name); err != nil && !isDamage(err) {
			return err
		} else if err == nil && f.Name != retention.ObjectName {
			continue
		}
		content, err := r.from.content(ctx, f)
		if isDamage(err) || errors.Is(err, bucket.ErrDenied) {
			r.result.Missing = append(r.result.Missing, err.Error())
			continue
		}
		if err != nil {
			return err
		}
		if err := r.put(ctx, f.Name, content); err != nil {
			return err
		}
		if t, id, _ := pinOf(f.Name); r.Merge && isMark(f.Name, "pin") {
			r.note("tenant %s: the pin of trace %s is restored", t, id)
		}
	}
	return nil
}

// inherit lets the destination continue the backups of the source. An installation with only some of the tenants is
// no successor: its backups would report all other tenants as lost.
func (r *restore) inherit(ctx context.Context) error {
	for _, id := range r.m.Source.IDs {
		if len(r.Tenants) > 0 || r.has.has(bucket.ClusterIDPrefix+id) {
			continue
		}
		if err := r.put(ctx, restoredPrefix+id, nil); err != nil {
			return err
		}
	}
	return nil
}

func (r *restore) finish(ctx context.Context) error {
	if !r.DryRun && !r.Merge {
		if err := r.to.Delete(ctx, r.markName()); err != nil {
			return err
		}
	}
	r.endLease(ctx)
	return nil
}
