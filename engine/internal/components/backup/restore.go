package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/identity"
	"github.com/ringctl/ringctl/engine/internal/storage/retention"
	"github.com/ringctl/ringctl/engine/tenant"
	"github.com/ringctl/ringctl/internal/humanize"
)

const (
	// restoringSuffix ends the name of the mark that keeps tempod from starting on half a restore.
	restoringSuffix = ".restoring"
	// restoredPrefix precedes the ID of an installation whose backups this one may continue.
	restoredPrefix = identity.Prefix + "restored-"
)

// ErrNotEmpty refuses a restore that would mix two sets of data.
var ErrNotEmpty = errors.New("the destination has data, or a tempod is using it; name an empty one, or add " +
	"--merge to bring back only what it lacks")

// restore holds the state of one restore.
type restore struct {
	Options
	from    *Copy
	m       *Manifest
	to      bucket.Bucket
	has     listing  // of to, before the restore
	live    []*entry // the blocks that queries of to read, for a merge
	deleted deletions

	mu     sync.Mutex
	result Result
}

// Restore copies a backup into an empty bucket, with all deletions that the copy has, also those of later backups.
// With [Options].Merge it adds the spans and pins that an installation lacks. It only reads the copy.
func (c *Copy) Restore(ctx context.Context, id string, to bucket.Bucket, o Options) (Result, error) {
	m, err := c.Read(ctx, id)
	if err != nil {
		return Result{}, err
	}
	r := &restore{Options: o, from: c, m: m, to: to, deleted: deletions{}}
	r.result = Result{ID: m.ID, Blocks: len(m.Blocks), Missing: slices.Concat(m.Missing, c.lackedDeletions(m))}
	for _, setting := range m.needs() {
		r.note("the data needs the setting %s", setting)
	}
	for _, step := range []func(context.Context) error{r.begin, r.copyBlocks, r.copyState} {
		if err := step(ctx); err != nil {
			return r.result, err
		}
	}
	for _, id := range m.Source.IDs {
		if !r.has.has(identity.Prefix + id) {
			err = cmp.Or(err, r.put(ctx, restoredPrefix+id, nil))
		}
	}
	if err == nil && !r.DryRun && !r.Merge {
		err = to.Delete(ctx, runPrefix+m.ID+restoringSuffix)
	}
	return r.result, err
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

// begin checks the destination, and makes sure that no deleted trace can appear in it.
func (r *restore) begin(ctx context.Context) (err error) {
	r.has, err = list(ctx, r.to, "")
	begun := r.has.runs(restoringSuffix)
	switch {
	case err != nil:
		return err
	case len(r.has.below(runPrefix)) > len(begun) || (r.has.isCopy() && !r.Merge):
		return errors.New("the destination holds backups; name the copy with --from, and the new place with --data.dir")
	case len(begun) > 0 && (r.Merge || begun[0] != r.m.ID):
		return errRestoring(begun[0])
	case len(begun) == 0 && !r.Merge && (r.has.hasData() || (!r.Stopped && r.has.hasWorker(r.Began))):
		return ErrNotEmpty
	}
	if r.from.layer().hasData() {
		r.note("a tempod has run on the copy; the spans, pins and deletions that it has added are in no backup")
	}
	names, err := r.deleted.add(ctx, r.from.b)
	if err != nil {
		return err
	}
	if r.Merge { // queries see a block before they see a new deletion, so the blocks are filtered instead
		if _, err = r.deleted.add(ctx, r.to); err == nil {
			r.live, err = visibleBlocks(ctx, r.to)
		}
		return err
	}
	err = r.put(ctx, runPrefix+r.m.ID+restoringSuffix, nil)
	for i := 0; i < len(names) && err == nil; i++ {
		var content []byte
		if content, err = readState(ctx, r.from.b, names[i]); err == nil {
			err = r.put(ctx, names[i], content)
		}
	}
	return err
}

func errRestoring(id string) error {
	return fmt.Errorf("the restore of a backup into the bucket is unfinished; repeat tempod restore with --backup %s", id)
}

func (r *restore) copyBlocks(ctx context.Context) error {
	noted, err := r.from.notedRetention(ctx, r.m)
	if r.Merge {
		noted, err = retention.Read(ctx, r.to, retention.ObjectName)
	}
	if err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(concurrentBlocks)
	if r.Merge { // the blocks of replicas share spans, so each is compared with those before it too
		group.SetLimit(1)
	}
	expired := map[string][]*entry{}
	for _, e := range r.m.Blocks {
		if e.isExpired(r.Began, r.Rules(noted, e.Tenant)) {
			expired[e.Tenant] = append(expired[e.Tenant], e)
			if r.Merge { // the running tempod would delete it at once
				continue
			}
		}
		group.Go(func() error {
			copied, err := r.copyBlock(ctx, e)
			r.mu.Lock()
			defer r.mu.Unlock()
			if isDamage(err) { // the other blocks are still worth having
				r.result.Missing = append(r.result.Missing, fmt.Sprintf("%s: %v", e, err))
				return nil
			}
			if copied != nil && r.Merge && !r.DryRun {
				r.live = append(r.live, copied)
			}
			if copied != nil {
				r.result.Copied++
				r.result.Bytes += copied.bytes()
			}
			if r.Progress != nil {
				r.Progress(r.result)
			}
			return err
		})
	}
	err = group.Wait()
	then := "before you start tempod"
	if r.Merge {
		then = "and repeat the command, which has left them out"
	}
	for _, t := range slices.Sorted(maps.Keys(expired)) {
		oldest := slices.MinFunc(expired[t], func(a, b *entry) int { return a.Latest.Compare(b.Latest) })
		r.note("tenant %s: the retention of %gh would remove %s; to keep the spans, set block_retention above %dh %s",
			t, r.Rules(noted, t).Retention.Hours(), humanize.Count(len(expired[t]), "block"),
			r.Began.Sub(oldest.Latest)/time.Hour+1, then)
	}
	return err
}

// copyBlock copies the spans of a block that the destination lacks, and returns the block that it has written.
func (r *restore) copyBlock(ctx context.Context, e *entry) (*entry, error) {
	if !r.Merge && r.has.has(e.folder()+block.MetaName) { // from an interrupted restore
		return nil, nil
	}
	if r.Merge {
		hasIt := func(o *entry) bool {
			return !o.Damaged && o.Tenant == e.Tenant && (o.ID == e.ID || slices.Contains(o.replaces, e.ID))
		}
		if slices.ContainsFunc(r.live, hasIt) {
			return nil, nil
		}
		for _, o := range r.live {
			if o.Damaged && o.overlaps(e) {
				return nil, fmt.Errorf("%s in the bucket may have its spans, but %w; move that away first", o, errDiffers)
			}
		}
		rest, err := subtract(ctx, r.from.b, e, r.to, r.live, r.deleted[e.Tenant])
		switch {
		case err != nil || (rest.isPart && rest.spans == 0):
			return nil, err
		case rest.isPart && !r.DryRun:
			id, err := block.NewID()
			if err != nil {
				return nil, err
			}
			return rest.write(ctx, r.to, id, e, r.Scratch)
		}
	}
	for _, o := range e.Objects {
		name := e.folder() + o.Name
		stored, _ := r.from.find(name)
		err := o.check(name, objectSum{Bytes: stored.Size, Sum: o.Sum})
		if err == nil && o.Name == block.MetaName { // it completes the block, so it is checked before it is written
			_, err = readSum(ctx, r.from.b, name, o)
		}
		if err == nil && !r.DryRun {
			_, err = transfer(ctx, r.from.b, r.to, name, o)
		}
		if err != nil {
			return nil, err
		}
	}
	return e, nil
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
		if err == nil {
			err = r.put(ctx, f.Name, content)
		}
		if isDamage(err) {
			r.result.Missing = append(r.result.Missing, err.Error())
		} else if err != nil {
			return err
		}
	}
	return nil
}

// needs returns the settings without which a tempod does not show all data of a backup.
func (m *Manifest) needs() (settings []string) {
	for _, f := range m.files() {
		first, _, _ := strings.Cut(strings.TrimPrefix(f.Name, marksPrefix), "/")
		if isState(f.Name) && first+"/" == limitsPrefix {
			settings = append(settings, "overrides.user_configurable_overrides.enabled: true")
		} else if first != tenant.Default && first+"/" != retention.Prefix {
			settings = append(settings, "multitenancy_enabled: true")
		}
	}
	slices.Sort(settings)
	return slices.Compact(settings)
}
