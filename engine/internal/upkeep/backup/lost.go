package backup

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/engine/internal/upkeep/elsewhere"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// keepLost decides on each block of the copy that the source does not have.
//
// Being absent from the source is no reason to give a block up. It is released only if it has expired, or if
// package elsewhere finds each of its spans deleted or in the checked blocks of this backup.
// Otherwise its remaining spans join the backup, and take part in the next comparisons, so none is there twice.
// Blocks that interrupted runs have left get the same treatment; blocks that no run has written are ignored. A release
// stands, until its proof is in doubt: the retention has grown, a block of the tenant is damaged, or the previous run
// is dated in the future or was made by an earlier release.
func (r *run) keepLost(ctx context.Context) error {
	noted, err := r.notedRetention(ctx, r.next)
	if err != nil {
		return err
	}
	notedBefore, err := r.notedRetention(ctx, r.prev)
	if err != nil {
		return err
	}
	stored, current := map[string][]blockKey{}, map[string][]*entry{}
	proofs := r.proofs()
	for _, k := range slices.AppendSeq(slices.AppendSeq(r.blocks(), maps.Keys(r.saved)), maps.Keys(r.done)) {
		if r.done[k] != nil || r.saved[k] != nil || (proofs.has(k) && r.has(k.folder()+block.MetaName)) {
			stored[k.Tenant] = append(stored[k.Tenant], k)
		}
	}
	for _, e := range r.next.Blocks {
		current[e.Tenant] = append(current[e.Tenant], e)
	}
	released := map[blockKey]bool{}
	for _, k := range r.prev.Released {
		released[k] = true
	}
	r.next.Proven = true
	r.next.Blocks, r.next.Retention = nil, map[string]time.Duration{}
	for _, id := range slices.Sorted(maps.Keys(stored)) {
		before, ok := r.prev.Retention[id]
		if !ok {
			before = r.Rules(notedBefore, id).Retention
		}
		t := &tenantRun{run: r, id: id, rules: r.Rules(noted, id), before: before, kept: current[id]}
		if err := t.decideAll(ctx, stored[id], released); err != nil {
			return err
		}
		r.next.Retention[id] = t.rules.Retention
	}
	return nil
}

// tenantRun is the part of [run.keepLost] for one tenant.
type tenantRun struct {
	*run
	id     string
	rules  compactor.Config
	before time.Duration // the retention of the previous backup
	kept   []*entry
}

func (t *tenantRun) decideAll(ctx context.Context, stored []blockKey, released map[blockKey]bool) (err error) {
	decided := map[blockKey]bool{}
	for _, e := range t.kept {
		decided[e.blockKey] = true
	}
	for _, wasReleased := range []bool{false, true} { // the first round may find damage
		stands := wasReleased && !t.troubled[t.id] && retention.Longer(t.before, t.rules.Retention) == t.before &&
			t.prev.Began.Sub(t.Began) <= maxSkew && t.prev.Proven
		var absent []*entry
		for _, k := range stored {
			if decided[k] || released[k] != wasReleased {
				continue
			}
			decided[k] = true
			if stands {
				t.next.Released = append(t.next.Released, k)
				continue
			}
			e := t.done[k]
			if e == nil {
				if e, err = t.examine(ctx, k); err != nil {
					return err
				}
			}
			absent = append(absent, e)
		}
		slices.SortFunc(absent, func(a, b *entry) int { return cmp.Or(cmp.Compare(b.Spans, a.Spans), byID(a, b)) })
		for _, e := range absent { // merged blocks come before their inputs
			if err := t.decide(ctx, e); err != nil {
				return fmt.Errorf("compare %s with the source: %w", e, err)
			}
		}
	}
	t.report()
	return nil
}

func byID(a, b *entry) int { return strings.Compare(a.ID, b.ID) }

// decide releases a block, or keeps its spans.
func (t *tenantRun) decide(ctx context.Context, e *entry) error {
	old := t.saved[e.blockKey]
	isKnown := old != nil && old.Lost != nil // the previous backup has kept it although the source lacked it
	rules := t.rulesFor(old)
	hasExpired := e.isExpired(t.Began.Add(rules.Retention-t.next.extend(rules.Retention)), rules)
	isGivenUp := t.ForgetLost && (isKnown || e.Damaged)
	if hasExpired || isGivenUp {
		t.next.Released = append(t.next.Released, e.blockKey)
		return nil
	}
	wasCompared := isKnown && !old.Damaged && t.prev.Proven
	kept, err := t.keepRest(ctx, e, t.placesToSearch(e, wasCompared))
	if kept == nil || err != nil {
		return err
	}
	if !isKnown && !t.isOther && !t.mayBeEvicted(kept, rules) {
		t.result.Lost = append(t.result.Lost, fmt.Sprintf("%s, with %s from %s to %s", kept,
			humanize.Count(int(kept.Spans), "span"), kept.Start.UTC().Format(time.RFC3339), kept.End.UTC().Format(time.RFC3339)))
	}
	kept.Lost = &rules.Retention
	t.kept = append(t.kept, kept)
	return nil
}

// rulesFor returns the rules for a block that the source lacks. old is its entry in the previous backup, or nil.
func (t *tenantRun) rulesFor(old *entry) compactor.Config {
	rules := t.rules
	// A new installation, also a restored one, has no say in how long the data of the old one is kept.
	if t.isOther || !slices.Equal(t.prev.Source.IDs, t.next.Source.IDs) {
		rules.Retention = retention.Longer(rules.Retention, t.before)
	}
	if old != nil && old.Lost != nil {
		rules.Retention = retention.Longer(rules.Retention, *old.Lost)
	}
	return rules
}

// placesToSearch returns the blocks and deletions that may account for the spans of a block. If the previous run has
// compared the block with all that it knew, only what is new since then is left.
func (t *tenantRun) placesToSearch(e *entry, wasCompared bool) elsewhere.Others {
	others := t.kept
	deleted := t.deleted[t.id]
	if wasCompared {
		wasSound := func(o *entry) bool { return t.saved[o.blockKey] != nil && !t.saved[o.blockKey].Damaged }
		others = slices.DeleteFunc(slices.Clone(others), wasSound)
		if slices.Equal(t.prev.Deletions, t.next.Deletions) {
			deleted = nil
		}
	}
	return elsewhere.Others{Kept: soundNear(e, others), Deleted: deleted}
}

// keepRest returns the block that keeps the spans of e which are nowhere else: e itself, a new block with only these
// spans, or nil if there are none. It releases e unless it returns e.
func (t *tenantRun) keepRest(ctx context.Context, e *entry, places elsewhere.Others) (*entry, error) {
	finder := elsewhere.Finder{Bucket: t.b}
	rest, err := finder.Find(ctx, t.b, e.meta(), places)
	isAllElsewhere := err == nil && rest.All
	switch {
	case isAllElsewhere && (rest.Some || !e.Damaged): // without its meta.json, a block only looks empty
		t.next.Released = append(t.next.Released, e.blockKey)
		return nil, nil
	case e.Damaged:
		t.miss(t.id, "spans of %s, which is damaged and exists only in the backup", e)
	case isDamage(err):
		t.miss(t.id, "exact counts, because %s cannot be compared with newer blocks; run with --verify: %v", e, err)
	case err != nil:
		return nil, err
	case !rest.CanBeCopied:
		t.next.Released = append(t.next.Released, e.blockKey)
		return t.saveRemainder(ctx, rest)
	}
	return e, nil
}

// mayBeEvicted reports whether a limit of size explains why the source lacks a block. Such a limit takes the oldest
// blocks every day. They are kept all the same, so the guess only spares an alarm.
func (t *tenantRun) mayBeEvicted(e *entry, rules compactor.Config) bool {
	isOlder := func(o *entry) bool { return o.Lost == nil && o.Latest.Before(e.Latest) }
	return (t.Evicts || rules.MaxStored > 0) && !slices.ContainsFunc(t.kept, isOlder)
}

// saveRemainder writes some spans of a block to the copy, as a new block.
func (t *tenantRun) saveRemainder(ctx context.Context, rest *elsewhere.Result) (*entry, error) {
	id, err := block.NewID()
	if err != nil {
		return nil, err
	}
	if err := t.noteUpload(ctx, blockKey{t.id, id}, usualObjects()); err != nil {
		return nil, err
	}
	e, err := writeRemainder(ctx, rest, t.b, id, t.Scratch)
	if err != nil {
		return nil, err
	}
	e, err = t.check(ctx, e.blockKey, e.Objects)
	if err == nil && e.Damaged {
		err = errDiffers
	}
	return e, err
}

// report adds the blocks to the manifest. A damaged block still has sound pages, but it would hide its sound inputs
// from queries. Beside those it stays in the copy without being named or released.
func (t *tenantRun) report() {
	lost := 0
	for _, e := range slices.SortedFunc(slices.Values(t.kept), byID) {
		mayBeInput := func(o *entry) bool { return o.Lost != nil && !o.Damaged && o.overlaps(e) }
		if e.Damaged && slices.ContainsFunc(t.kept, mayBeInput) {
			continue
		}
		t.next.Blocks = append(t.next.Blocks, e)
		if e.Lost != nil {
			lost++
		}
	}
	if lost > 0 {
		t.result.Notes = append(t.result.Notes, fmt.Sprintf("tenant %s: the backup keeps %s that the source has "+
			"lost within the retention; see tempod restore --merge", t.id, humanize.Count(lost, "block")))
	}
}

// keepLostState keeps the pins that no user has ended, and the retention, which tempod never removes.
//
// The releases that kept a mirror did not note the end of a pin, and removed it from the mirror with their next run.
// So a pin that the same installation has had only in its mirror counts as ended.
func (r *run) keepLostState(ctx context.Context, absent map[string]file) error {
	unpinned, err := list(ctx, r.src, tracemarks.UnpinnedPrefix)
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(absent)) {
		f := absent[name]
		isReset := strings.HasPrefix(name, limitsPrefix) && !r.isOther && !f.Lost // by its tenant
		hasExpired := tracemarks.IsRefusal(name) && !r.isOther
		if isReset || hasExpired || r.deleted.endsPin(name, unpinned) || (r.ForgetLost && f.Lost) {
			continue
		}
		if t, id, isPin := pinOf(name); isPin && r.prev.ID == mirrorID && !r.isOther {
			if isMark(name, "pin") {
				r.result.Notes = append(r.result.Notes, fmt.Sprintf("tenant %s: the pin of trace %s is gone from the source, "+
					"and is treated as unpinned; only backup %s has it", t, id, mirrorID))
			}
			continue
		}
		if _, err := r.content(ctx, f); isDamage(err) {
			r.miss("", "an object that only the backup had: %v", err)
			continue
		}
		if !f.Lost && !r.isOther {
			r.result.Lost = append(r.result.Lost, name)
		} else if isMark(name, "spans") {
			r.result.Notes = append(r.result.Notes, "the backup keeps a pin that the source has lost: "+name)
		}
		f.Lost = true
		r.next.State = append(r.next.State, f)
	}
	return nil
}
