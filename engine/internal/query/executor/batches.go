package executor

import (
	"context"
	"encoding/binary"
	"slices"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// batchRows is the number of rows of a head whose traces form a [query.TraceBatch]. While spans arrive, each query
// lists the last batch again. Smaller batches would make the list of the known ones longer.
const batchRows = 4096

// growingSegment is a snapshot of a head. Snapshots with one lineage have the same span in each row that both have.
type growingSegment interface{ Lineage() uint64 }

// idHashes holds a hash of the trace IDs of a segment.
const idHashes columnar.ResultKind[uint64] = "id hash"

// batchLister divides the traces with some tokens into batches. A segment of a block is one batch, whose key comes from
// its IDs, and so is the same on every replica that has these tokens. The key of a batch of a head comes from the
// lineage and the rows. In both cases a known batch costs no pass over its traces. Safe for concurrent use.
type batchLister struct {
	check   *query.OpenCheck
	inBlock bool
	owns    func(trace.ID) bool
	salt    uint64 // of all keys; it stands for the tokens and inBlock

	listed atomic.Int64 // traces of new batches
	more   atomic.Bool  // new batches were left out
}

func newBatchLister(req *query.Request, tokens []ring.TokenRange, inBlock bool) *batchLister {
	l := &batchLister{check: req.Open, inBlock: inBlock, owns: func(trace.ID) bool { return true }}
	if inBlock {
		l.salt = 1
	}
	if !dedup.HasAllTokens(tokens) {
		has := dedup.HasToken(tokens)
		l.owns = func(id trace.ID) bool { return has(trace.Token(req.Tenant, id)) }
		words := []uint64{l.salt}
		for _, r := range tokens {
			words = append(words, uint64(r.First)<<32|uint64(r.Last))
		}
		l.salt = hashOf(words...)
	}
	return l
}

func hashOf(words ...uint64) uint64 {
	text := make([]byte, 0, 64)
	for _, w := range words {
		text = binary.LittleEndian.AppendUint64(text, w)
	}
	return xxhash.Sum64(text)
}

func (l *batchLister) knows(key uint64) bool {
	_, known := l.check.Known[key]
	return known
}

// isFull reports whether the response has no room for another new batch, and notes that one is missing then.
func (l *batchLister) isFull() bool {
	full := l.check.Report > 0 && l.listed.Load() >= int64(l.check.Report)
	if full {
		l.more.Store(true)
	}
	return full
}

// list returns the batches of a source. The known ones have no IDs.
func (l *batchLister) list(ctx context.Context, source columnar.Source) (batches []query.TraceBatch, err error) {
	defer panics.Recover(&err)
	var unread []readplan.Step
	for _, segment := range source.Segments() {
		if dedup.OutsideTime(segment.Info(), l.check.Within.Start, l.check.Within.End) {
			continue
		}
		if head, ok := segment.(growingSegment); ok {
			ofHead, err := l.listHead(ctx, segment, head.Lineage())
			if err != nil {
				return nil, err
			}
			batches = append(batches, ofHead...)
		} else if hash, ok := idHashes.In(segment).Get(); ok && l.knows(hashOf(l.salt, hash)) {
			batches = append(batches, query.TraceBatch{Key: hashOf(l.salt, hash)})
		} else {
			unread = append(unread, readplan.Step{Segment: segment})
		}
	}
	ctx, end := readplan.Begin(ctx, readplan.All, readplan.Needs{Traces: true}, func() []readplan.Step { return unread })
	defer end()
	for _, step := range unread {
		traces, err := step.Segment.Traces(ctx)
		if err != nil {
			return nil, err
		}
		hash := xxhash.New()
		for i := range traces.IDs {
			_, _ = hash.Write(traces.IDs[i][:]) // cannot fail
		}
		idHashes.In(step.Segment).Put(ctx, hash.Sum64(), 0)
		key := hashOf(l.salt, hash.Sum64())
		if l.knows(key) {
			batches = append(batches, query.TraceBatch{Key: key})
		} else if !l.isFull() {
			b := query.TraceBatch{Key: key, Place: key, InBlock: l.inBlock}
			for _, id := range traces.IDs {
				if l.owns(id) {
					b.IDs = append(b.IDs, id)
				}
			}
			l.listed.Add(int64(len(b.IDs)))
			batches = append(batches, b)
		}
	}
	return batches, nil
}

// listHead returns the batches of a head. A trace belongs to the batch of its first row.
func (l *batchLister) listHead(ctx context.Context, head columnar.Segment, lineage uint64) ([]query.TraceBatch, error) {
	rows := head.Info().Rows
	batches := make([]query.TraceBatch, (rows+batchRows-1)/batchRows)
	isNew := make([]bool, len(batches))
	for i := range batches {
		place := hashOf(l.salt, lineage, uint64(i))
		key := hashOf(place, uint64(min((i+1)*batchRows, rows)))
		batches[i] = query.TraceBatch{Key: key, Place: place, InBlock: l.inBlock}
		isNew[i] = !l.knows(key)
	}
	if !slices.Contains(isNew, true) {
		return batches, nil
	}
	if l.isFull() {
		return nil, nil
	}
	traces, err := head.Traces(ctx)
	if err != nil {
		return nil, err
	}
	for t, id := range traces.IDs {
		first := traces.Offsets[t]
		if traces.Perm != nil {
			first = slices.Min(traces.Perm[first:traces.Offsets[t+1]])
		}
		if i := first / batchRows; isNew[i] && l.owns(id) {
			batches[i].IDs = append(batches[i].IDs, id)
			l.listed.Add(1)
		}
	}
	return batches, nil
}
