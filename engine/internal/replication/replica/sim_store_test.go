package replica_test

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// span is a simulated span. Its key is also its id.
type span struct {
	id  trace.ID
	key uint64
}

// simStore keeps the spans of a replica in memory; its "OTLP" is a list of ids and keys.
type simStore struct {
	bucket *simBucket
	mu     sync.Mutex
	full   bool
	spans  map[uint64]held

	complete time.Time
	progress json.RawMessage
	stored   map[uint64]bool // on this disk, at any time

	// Reading a span takes scanTakes, and sending or storing a copy takes copyFactor times as long. The store does one
	// thing at a time, so work that is too much piles up.
	scanTakes time.Duration
	busyUntil time.Time
	copied    int // spans that were stored as copies
}

const copyFactor = 50

func (m *simStore) setScanTime(perSpan time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.scanTakes = perSpan
}

// work waits for the turn and the time of a scan and a copy of some spans.
func (m *simStore) work(ctx context.Context, scanned, copied int) error {
	m.mu.Lock()
	wait := max(time.Until(m.busyUntil), 0) + m.scanTakes*time.Duration(scanned+copyFactor*copied)
	m.busyUntil = time.Now().Add(wait)
	m.mu.Unlock()
	if wait == 0 {
		return nil
	}
	return clock.Sleep(ctx, wait)
}

// LoadProgress implements replica.Store.
func (m *simStore) LoadProgress() json.RawMessage {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.progress
}

// SaveProgress implements replica.Store.
func (m *simStore) SaveProgress(note json.RawMessage) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.progress = note
	return nil
}

type held struct {
	span
	arrived time.Time
	counted time.Time // in the digests, after which it may be acknowledged; zero until then
}

func (m *simStore) add(spans ...span) ([]recent.Arrival, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.full {
		return nil, errors.New("disk full")
	}
	var out []recent.Arrival
	for _, x := range spans {
		m.spans[x.key], m.stored[x.key] = held{span: x, arrived: time.Now()}, true
		out = append(out, recent.Arrival{Trace: x.id, Keys: x.key, At: time.Now().UnixNano()})
	}
	return out, nil
}

// spansNow returns a copy of the spans. A timer may wake a repair as soon as the check has ended.
func (m *simStore) spansNow() map[uint64]held {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.spans)
}

func (m *simStore) has(key uint64) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	_, ok := m.spans[key]
	return ok
}

func (m *simStore) noteCounted(spans []span) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, x := range spans {
		if h, ok := m.spans[x.key]; ok {
			h.counted = time.Now()
			m.spans[x.key] = h
		}
	}
}

// CompleteSince implements replica.Store.
func (m *simStore) CompleteSince() time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.complete
}

// Tenants implements replica.Store.
func (m *simStore) Tenants() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.spans) == 0 {
		return nil
	}
	return []string{simTenant}
}

// Repair implements replica.Store.
func (m *simStore) Repair(ctx context.Context, tenantID string, otlp []byte) ([]recent.Arrival, error) {
	return openStore{m, func() error { return nil }}.Repair(ctx, tenantID, otlp)
}

func (m *simStore) repair(otlp []byte) ([]recent.Arrival, error) {
	var spans []span
	for ; len(otlp) > 0; otlp = otlp[24:] {
		spans = append(spans, span{trace.ID(otlp[:16]), binary.BigEndian.Uint64(otlp[16:])})
	}
	m.mu.Lock()
	m.copied += len(spans)
	m.mu.Unlock()
	defer m.noteCounted(spans)
	return m.add(spans...)
}

// openStore is the store as one process uses it. The goroutine of a query outlives a simulated kill. It must not write
// afterwards, because the next process would then hold spans that it has never counted, which no real kill can cause.
type openStore struct {
	*simStore
	killed func() error
}

// Repair implements replica.Store.
func (o openStore) Repair(ctx context.Context, _ string, otlp []byte) ([]recent.Arrival, error) {
	if err := cmp.Or(o.work(ctx, 0, len(otlp)/24), o.killed()); err != nil {
		return nil, err
	}
	return o.repair(otlp)
}

// since returns the spans that arrived since a time and that not every querier reads from the bucket.
func (m *simStore) since(since time.Time) []held {
	visible := m.bucket.blocksAt(time.Now().Add(-simPoll))
	m.mu.Lock()
	defer m.mu.Unlock()
	var out []held
	for key, x := range m.spans {
		if !x.arrived.Before(since) && !m.bucket.has(key, visible) {
			out = append(out, x)
		}
	}
	return out
}

// ComparedBlocks makes each span a block, whose id is its trace and its key.
func (m *simStore) ComparedBlocks(_ string, before, _ time.Time) (ids []string) {
	for _, x := range m.since(time.Time{}) {
		if x.arrived.Before(before) && !x.counted.IsZero() {
			ids = append(ids, hex.EncodeToString(binary.BigEndian.AppendUint64(x.id[:], x.key)))
		}
	}
	return ids
}

// SpansSince implements replica.Store.
func (m *simStore) SpansSince(_ string, since time.Time) int { return len(m.since(since)) }

// SpanKeys implements replica.Store.
func (m *simStore) SpanKeys(
	ctx context.Context, _ string, since time.Time, wanted func(trace.ID) bool, part, parts uint64,
) ([]uint64, error) {
	var out []uint64
	spans := m.since(since)
	for _, x := range spans {
		if wanted(x.id) && x.key%parts == part {
			out = append(out, x.key)
		}
	}
	return out, m.work(ctx, len(spans), 0)
}

// RemoveHeld implements replica.Store.
func (m *simStore) RemoveHeld(ctx context.Context, _ string, _ time.Time, keys map[uint64]struct{}) error {
	if err := m.work(ctx, len(keys), 0); err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for key := range keys {
		if _, ok := m.spans[key]; ok {
			delete(keys, key)
		}
	}
	return nil
}

// RemoveHeldWithin implements replica.Store. Simulated spans have no timestamps.
func (m *simStore) RemoveHeldWithin(ctx context.Context, tenantID string, _, _ int64, keys map[uint64]struct{}) error {
	return m.RemoveHeld(ctx, tenantID, time.Time{}, keys)
}

// StartTimes implements replica.Store.
func (*simStore) StartTimes(string, time.Time) (first, last int64) { return 0, 0 }

// UploadedBlocks implements replica.Store. Simulated queries name no own blocks.
func (*simStore) UploadedBlocks() []*block.Meta { return nil }

// SpansWithKeys implements replica.Store.
func (m *simStore) SpansWithKeys(
	ctx context.Context, _ string, since time.Time, keys map[uint64]struct{}, _ int,
) ([]byte, error) {
	var out []byte
	spans := m.since(since)
	for _, x := range spans {
		if _, ok := keys[x.key]; ok {
			out = binary.BigEndian.AppendUint64(append(out, x.id[:]...), x.key)
		}
	}
	return out, m.work(ctx, len(spans), len(out)/24)
}

// upload copies what arrived before a time to the bucket, and removes what every querier reads from there.
func (m *simStore) upload(before time.Time) {
	visible := m.bucket.blocksAt(time.Now().Add(-2 * simPoll))
	m.mu.Lock()
	defer m.mu.Unlock()
	var block []span
	for key, x := range m.spans {
		switch {
		case m.bucket.has(key, visible):
			delete(m.spans, key)
		case x.arrived.Before(before) && !m.bucket.has(key, -1):
			block = append(block, x.span)
		}
	}
	m.bucket.add(block)
}

// source returns the spans that are not in the first blocks of the bucket.
func (m *simStore) source(blocks int) (_ columnar.Source, holds bool, _ error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	var out []span
	for key, x := range m.spans {
		if !m.bucket.has(key, blocks) {
			out = append(out, x.span)
		}
	}
	source, err := sourceOf(out)
	return source, len(out) > 0, err
}

// clear makes the disk a new one.
func (m *simStore) clear() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.spans, m.complete, m.stored = map[uint64]held{}, time.Now(), map[uint64]bool{}
	m.progress = nil
}

func (m *simStore) setFull(full bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.full = full
}

// simBucket holds uploaded blocks. A number of blocks stands for the first ones, -1 for all.
type simBucket struct {
	mu       sync.Mutex // taken after that of a store
	blocks   [][]span
	uploaded []time.Time
	in       map[uint64]int // the block of a span
}

func (b *simBucket) add(spans []span) {
	if len(spans) == 0 {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, x := range spans {
		b.in[x.key] = len(b.blocks)
	}
	b.blocks, b.uploaded = append(b.blocks, spans), append(b.uploaded, time.Now())
}

func (b *simBucket) has(key uint64, blocks int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	n, ok := b.in[key]
	return ok && (blocks < 0 || n < blocks)
}

// blocksAt returns how many blocks were uploaded before a time.
func (b *simBucket) blocksAt(t time.Time) (n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for n < len(b.uploaded) && b.uploaded[n].Before(t) {
		n++
	}
	return n
}

// Open implements querier.Blocks. Each simulated query reads all its blocks as one, whose id is their number.
func (b *simBucket) Open(_ context.Context, _, id string) (columnar.Source, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	var all []span
	for _, block := range b.blocks[:number(id)] {
		all = append(all, block...)
	}
	return sourceOf(all)
}

// sourceOf returns spans as columns.
func sourceOf(spans []span) (columnar.Source, error) {
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	now := uint64(time.Now().Truncate(time.Hour).UnixNano()) // the same in all copies of a span
	for _, x := range spans {
		s := trace.Span{TraceID: x.id, Name: []byte("a"), Start: now, End: now}
		binary.BigEndian.PutUint64(s.SpanID[:], x.key)
		b.AddSpan(&s)
	}
	var m querytest.MemoryBuilder
	if err := trace.Walk(b.Append(nil), &m); err != nil {
		return nil, err
	}
	return m.Build()
}
