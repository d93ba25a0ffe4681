// Package backup keeps backups of a bucket in another one, the copy.
//
// A backup is needed when the source is wrong, so the copy does not mirror it. [Run] only adds: blocks under their own
// names (blocks.go), pins and limits under new ones (state.go), and last a [Manifest] that names all objects of this
// moment. What the source has lost is named again (lost.go). So the latest backup has every span that any run has
// saved, unless it has expired or a user has deleted it, and [Copy.Prune] can drop earlier ones.
//
// [Copy.Restore] copies a backup to another bucket. A tempod that starts on the copy sees it through a [View].
package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/sharedbucket"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
)

// Options configures a run or a restore.
type Options struct {
	// Began is the time before which all acknowledged spans are in the bucket, except for what Missing describes.
	Began    time.Time
	Missing  []string
	Location string // of the source, or of the target of a restore
	// Rules returns what a backend worker applies to a tenant, given the retention that its bucket has noted.
	Rules func(noted retention.Settings, tenantID string) compactor.Config
	// Evicts reports that the source deletes blocks to keep its disk free.
	Evicts bool
	// Verify reads again what earlier runs have copied, and repairs what is damaged.
	Verify bool
	// Overwrite and NewSource go on despite [ErrWrittenTo] and [ErrOtherSource].
	Overwrite, NewSource bool
	// ForgetLost leaves out what earlier runs have reported as lost.
	ForgetLost bool
	// Stopped reports that the tempod which has used the destination is known to have ended.
	Stopped bool
	// Merge restores into a bucket that has data. DryRun writes nothing to it.
	Merge, DryRun bool
	// Tenants limits a restore to some tenants. It is empty for all.
	Tenants []string
	// Disk is the disk that a restore writes to. It is nil for object storage.
	Disk Disk
	// Limits has the limits that tenants have set, if the installation's bucket does not. It may be nil.
	Limits bucket.Bucket
	// Scratch is a directory for blocks that are checked or rewritten.
	Scratch string
	// Progress is called after each block, never concurrently. It may be nil.
	Progress func(Result)
	// Warn gets what an operator should know before a long restore has ended. It may be nil.
	Warn func(string)
}

// Result describes a run or a restore.
type Result struct {
	ID      string    `json:"id"`     // of the backup
	Blocks  int       `json:"blocks"` // in the backup
	Copied  int       `json:"copied_blocks"`
	Bytes   int64     `json:"copied_bytes"`
	Missing []string  `json:"missing"`  // what the result may lack
	LeftOut []LeftOut `json:"left_out"` // by a restore; Missing describes these blocks too
	Lost    []string  `json:"lost"`     // what the source has lost since the previous run
	Notes   []string  `json:"notes"`    // what else the operator should know
	// Clock wraps [ErrClock] if the clock of a run is ahead. The caller must not prune then.
	Clock error `json:"-"`
}

// The reasons for which a destination is refused.
var (
	ErrInUse = errors.New(
		"a tempod is using the destination; choose another one, or stop that tempod (if it was killed, wait five minutes)")
	ErrNoCopy = errors.New("the destination has the data of a tempod, and is not a backup; choose another destination, " +
		"or, to restore a backup, use tempod restore")
	ErrWrittenTo = errors.New("the destination has blocks that are not from a backup, because a tempod has run on it; " +
		"choose another destination, or add --overwrite if that run was only a test")
	ErrOtherSource = errors.New("the destination has the backups of another installation")
	ErrSameBucket  = errors.New("the destination is the bucket itself; choose another one")
)

// run holds the state of one backup.
type run struct {
	Options
	*Copy      // as it was before the run
	src        bucket.Bucket
	prev, next *Manifest
	saved      map[blockKey]*entry // the blocks of prev
	isOther    bool                // prev is of another installation
	deleted    deletions
	noted      sync.Map // the blocks that have an upload note of this run

	mu       sync.Mutex
	result   Result
	done     map[blockKey]*entry // blocks of the source that are in the copy; nil for one that may not be read
	troubled map[string]bool     // tenants of which the copy lacks something
}

// Run adds a backup of src to the copy in dst.
func Run(ctx context.Context, src, dst bucket.Bucket, o Options) (Result, error) {
	r := &run{
		Options: o, src: sharedbucket.Wrap(src, false), saved: map[blockKey]*entry{}, done: map[blockKey]*entry{},
		troubled: map[string]bool{}, result: Result{Missing: slices.Clone(o.Missing)}, Copy: &Copy{b: dst},
	}
	// A trace is pinned before its blocks expire, and deleted before they are rewritten. So the state that is read
	// after the blocks has all that these blocks need. Deletions also come first, for a run that does not get far.
	steps := []func(context.Context) error{
		r.checkDestination, r.begin, r.noteJumps,
		r.copyDeletions, r.copyBlocks, r.copyDeletions, r.copyState, r.keepLost, r.finish,
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return r.result, err
		}
	}
	return r.result, nil
}

// checkDestination makes sure that the destination is a copy and nothing else, and reads its latest backup.
func (r *run) checkDestination(ctx context.Context) (err error) {
	r.listing, err = list(ctx, r.b, "")
	if err != nil {
		return fmt.Errorf("read the destination: %w", err)
	}
	layer := r.layer()
	isUnrecorded := func(k blockKey) bool { return !r.has(recordName(k)) }
	isMirror := len(r.below(runPrefix)) == 0
	switch {
	case !r.isCopy() && (r.hasData() || len(r.below(bucket.ClusterIDPrefix)) > 0):
		return ErrNoCopy
	case !r.Stopped && (r.hasWorker(r.Began) || layer.hasWorker(r.Began)):
		return ErrInUse
	case !r.Overwrite && (len(layer.blocks()) > 0 || (isMirror && slices.ContainsFunc(r.blocks(), isUnrecorded))):
		return ErrWrittenTo
	}
	for _, id := range slices.Backward(r.IDs()) {
		r.prev, err = r.Read(ctx, id)
		if !isDamage(err) {
			return err
		}
		r.miss("", "pins that the source has lost and that only backup %s lists: %v", id, err) // keepLost finds its blocks
	}
	r.prev, err = r.describeMirror(ctx)
	return err
}

func (l listing) hasData() bool {
	return len(l.blocks()) > 0 || len(l.below(marksPrefix)) > 0 || len(l.below(limitsPrefix)) > 0
}

func (l listing) hasWorker(now time.Time) bool {
	isAlive := func(o bucket.Object) bool { return now.Sub(o.Modified) < 5*retention.RenewEvery }
	return slices.ContainsFunc(l.below(retention.WorkerPrefix), isAlive)
}

// begin checks the source, and marks the start of the run in the copy.
func (r *run) begin(ctx context.Context) error {
	ids, err := bucket.ClusterIDs(ctx, r.src)
	if err != nil {
		return err
	}
	for _, e := range r.prev.Blocks {
		r.saved[e.blockKey] = e
	}
	if err := r.checkSource(ctx, ids); err != nil {
		return err
	}
	counter, _, _ := strings.Cut(slices.Max(append(r.Unfinished(), r.latest())), "-")
	last, err := strconv.Atoi(counter)
	if err != nil {
		return fmt.Errorf("%s has an object that is not from a backup: %w", runPrefix, err)
	}
	id := fmt.Sprintf("%06d-%04x", last+1, rand.N(1<<16))
	r.next = &Manifest{Version: version, ID: id, Began: r.Began.UTC(), Source: Source{ids, r.Location}}
	mark := runPrefix + id + markSuffix
	if err := writeJSON(ctx, r.b, mark, r.next); err != nil {
		return err
	}
	if _, err := r.src.Stat(ctx, mark); err == nil { // two names can lead to one bucket, so only a write tells
		return errors.Join(ErrSameBucket, r.b.Delete(ctx, mark))
	}
	if err := r.compareClock(ctx, mark); err != nil {
		return err
	}
	if r.has(lastRunName) && len(r.runs(manifestSuffix)) == 0 { // the mirror becomes the first backup
		return writeJSON(ctx, r.b, runPrefix+mirrorID+manifestSuffix, r.prev)
	}
	return nil
}

// checkSource refuses an installation other than that of the previous backup, or one that was restored from it.
// Earlier releases have noted no ID, so then a common span or pin tells.
func (r *run) checkSource(ctx context.Context, ids []string) error {
	theirs := r.prev.Source
	if marks := r.runs(markSuffix); r.prev.ID == mirrorID && len(marks) > 0 {
		var mark Manifest
		if err := readJSON(ctx, r.b, runPrefix+slices.Max(marks)+markSuffix, &mark); err != nil && !isDamage(err) {
			return err
		}
		theirs = mark.Source
	}
	same, err := theirs.continuesIn(ctx, r.src)
	if err == nil && !same && (len(ids) == 0 || len(theirs.IDs) == 0) {
		same, err = r.sharesData(ctx)
	}
	r.isOther = !same && r.isCopy() && (r.hasData() || len(r.below(statePrefix)) > 0)
	if err != nil || !r.isOther || r.NewSource {
		return err
	}
	return fmt.Errorf("%w (%s). If this installation has lost its disk, get the data back with tempod restore --merge. "+
		"Otherwise check --config.file and --data.dir, choose another destination, or add --new-source once, "+
		"which keeps the earlier data too", ErrOtherSource, cmp.Or(theirs.Location,
		"it has no span in common with this installation"))
}

// continuesIn reports whether a bucket is that of the installation, or was restored from its backup.
func (s Source) continuesIn(ctx context.Context, b bucket.Bucket) (bool, error) {
	l, err := list(ctx, b, bucket.ClusterIDPrefix)
	isNamed := func(id string) bool { return l.has(bucket.ClusterIDPrefix+id) || l.has(restoredPrefix+id) }
	return slices.ContainsFunc(s.IDs, isNamed), err
}

// finish writes the manifest, if the copy has all that it names.
func (r *run) finish(ctx context.Context) error {
	now, err := list(ctx, r.b, "")
	if err != nil {
		return err
	}
	if err := now.holds(r.next); err != nil {
		return fmt.Errorf("%w; it was pruned meanwhile, or its file system ignores letter case", err)
	}
	r.next.Missing, r.result.ID, r.result.Blocks = r.result.Missing, r.next.ID, len(r.next.Blocks)
	return writeJSON(ctx, r.b, runPrefix+r.next.ID+manifestSuffix, r.next)
}

// holds returns an error unless each object of a backup is listed with its size, or known to be damaged.
func (l listing) holds(m *Manifest) error {
	sound := Manifest{State: m.State}
	sound.Blocks = slices.DeleteFunc(slices.Clone(m.Blocks), func(e *entry) bool { return e.Damaged })
	for _, f := range sound.files() {
		if o, ok := l.find(f.Stored); !ok || o.Size != f.Bytes {
			return fmt.Errorf("the backup lacks %s", f.Stored)
		}
	}
	return nil
}

// miss notes that the copy lacks something of a tenant.
func (r *run) miss(tenantID, format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.troubled[tenantID] = true
	if text := fmt.Sprintf(format, args...); !slices.Contains(r.result.Missing, text) {
		r.result.Missing = append(r.result.Missing, text)
	}
}
