package recent

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/durable"
	"github.com/ringctl/ringctl/engine/trace"
)

// tmpSuffix ends the names of folders with unfinished blocks.
const tmpSuffix = ".tmp"

// Run cuts, seals and uploads until ctx ends. It logs and counts errors and tries
// again at the next tick. Call [Store.Flush] afterwards to leave no spans in the
// log.
func (s *Store) Run(ctx context.Context) error {
	done := make(chan struct{})
	go func() {
		defer close(done)
		s.uploadLoop(ctx)
	}()
	tick := time.NewTicker(s.cfg.Tick)
	defer tick.Stop()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-s.work:
		case <-tick.C:
		}
		s.cutAndSeal(ctx)
	}
	<-done
	return nil
}

// cutAndSeal cuts the heads that are due and seals what is cut.
func (s *Store) cutAndSeal(ctx context.Context) {
	for _, t := range s.allTenants() {
		if ctx.Err() != nil {
			return
		}
		if due, aged := s.isDue(t); due {
			if err := s.cut(ctx, t, aged); err != nil {
				s.logFailure("cut", t.id, err)
				continue
			}
		}
		if err := s.sealAll(t); err != nil {
			s.logFailure("seal", t.id, err)
		}
		now := s.cfg.Now().UnixNano()
		t.releaseIdleMemory(now, s.liveSince())
		if t.isUnused(now) {
			s.forgetTenant(t, now)
		}
	}
	if err := s.releaseIdleWriter(s.cfg.Now().UnixNano()); err != nil {
		s.logFailure("release", "", err)
	}
}

// isUnused reports whether a tenant has no spans here and has sent none lately.
func (t *tenantState) isUnused(now int64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.head.rows == 0 && len(t.cuts) == 0 && len(t.blocks) == 0 && now-t.pushed > idleAfter
}

// forgetTenant drops the state of a tenant that is still unused.
func (s *Store) forgetTenant(t *tenantState, now int64) {
	s.cutting.Lock() // no push is about to use it
	defer s.cutting.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	if t.isUnused(now) {
		delete(s.tenants, t.id)
	}
}

// idleAfter releases memory that has not been used for so long, in ns.
const idleAfter = int64(10 * time.Second)

// releaseIdleMemory frees what a tenant without pushes keeps for its next spans,
// and what is known of its traces once none is live.
func (t *tenantState) releaseIdleMemory(now, since int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if now-t.pushed <= idleAfter || len(t.cuts) > 0 {
		return
	}
	t.spareHead = nil
	if t.head.rows == 0 && cap(t.head.trace) > 0 {
		t.head, t.snapshotted = newHead(), nil
	}
	if t.pushed <= since {
		t.earlier = liveTraces{}
	}
}

// blockWriter returns the block writer, creating it on first use. The caller holds
// sealMu.
func (s *Store) blockWriter() (*block.Writer, error) {
	s.writerUsed = s.cfg.Now().UnixNano()
	if s.writer != nil {
		return s.writer, nil
	}
	var err error
	s.writer, err = block.NewWriter(block.WriterOptions{Level: s.cfg.Level})
	return s.writer, err
}

// releaseIdleWriter frees the block writer, whose buffers are as large as the
// largest block, when it is idle.
func (s *Store) releaseIdleWriter(now int64) error {
	s.sealMu.Lock()
	defer s.sealMu.Unlock()
	if s.writer == nil || now-s.writerUsed <= idleAfter {
		return nil
	}
	err := s.writer.Close()
	s.writer = nil
	return err
}

func (s *Store) logFailure(step, tenantID string, err error) {
	s.m.failed.WithLabelValues(step).Inc()
	s.log.Warn("recent spans: "+step+" failed, will be tried again", "tenant", tenantID, "err", err)
}

func (s *Store) uploadLoop(ctx context.Context) {
	tick := time.NewTicker(s.cfg.Tick)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.uploadNow:
		case <-tick.C:
		}
		for _, t := range s.allTenants() {
			if err := s.uploadAll(ctx, t); err != nil && ctx.Err() == nil {
				s.logFailure("upload", t.id, err)
			}
			s.removeUploaded(t)
		}
	}
}

// isDue reports whether the head should be cut, and whether only because of its
// age.
func (s *Store) isDue(t *tenantState) (due, aged bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	h := t.head
	switch {
	case h.rows == 0 || s.cfg.BlockID != nil:
		return false, false
	case h.rows >= s.cfg.MaxRows || int64(h.bytes) >= s.cfg.TenantBytes/2:
		return true, false
	}
	aged = s.cfg.Now().UnixNano()-h.oldest >= int64(s.cfg.MaxAge)
	return aged, aged
}

// cut replaces the head with a new one. With holdBack, traces that still grow move
// to the new one.
func (s *Store) cut(ctx context.Context, t *tenantState, holdBack bool) error {
	if s.cfg.BlockID != nil {
		return s.cutUnlogged(t)
	}
	id, err := block.NewID()
	if err != nil {
		return err
	}
	s.cutting.Lock()
	defer s.cutting.Unlock()
	if s.isClosed() {
		return ErrClosed
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.head.rows == 0 { // cut in the meantime
		return nil
	}
	var held []trace.ID
	if holdBack {
		held = t.growingTraces(s.cfg.Now().Add(-s.cfg.HoldBack).UnixNano())
	}
	segment, err := s.wal.Rotate()
	if err != nil {
		return fmt.Errorf("cut head: %w", err)
	}
	// An end of ctx must not leave it open whether the record is there.
	if err := s.wal.Append(context.WithoutCancel(ctx), appendCut(nil, t.id, id, held)); err != nil {
		return fmt.Errorf("cut head: %w", err)
	}
	s.segment.Store(segment)
	return s.moveHead(t, id, held, segment)
}

// cutUnlogged cuts a head whose spans are in a log elsewhere.
func (s *Store) cutUnlogged(t *tenantState) error {
	s.cutting.Lock()
	defer s.cutting.Unlock()
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.head.rows == 0 {
		return nil
	}
	return s.moveHead(t, s.cfg.BlockID(t.id), nil, s.segment.Load())
}

// CutAll cuts the heads of all tenants. Run makes blocks of them.
func (s *Store) CutAll(ctx context.Context) error {
	for _, t := range s.allTenants() {
		if err := s.cut(ctx, t, false); err != nil {
			return err
		}
	}
	signal(s.work)
	return nil
}

// growingTraces lists the traces that got a span since a time and were not held
// back before, or none if they are most of the head.
func (t *tenantState) growingTraces(since int64) []trace.ID {
	var out []trace.ID
	for i, at := range t.head.touched {
		if at > since && !t.heldBack[t.head.ids[i]] {
			out = append(out, t.head.ids[i])
		}
	}
	if 2*len(out) > len(t.head.ids) {
		return nil
	}
	return out
}

// moveHead moves the head to the cuts. The replay of a cut does the same.
func (s *Store) moveHead(t *tenantState, id block.ID, held []trace.ID, after uint64) error {
	old := t.head
	cols := old.snapshot()
	c := &cutHead{id: id, head: old, cols: cols, floor: t.floor, after: after, bytes: int64(old.bytes), shared: t.headShared}
	c.seg = newSegment(cols, c.bytes, old.summarize(cols))
	t.head, t.spareHead, t.headShared, t.snapshotted = t.spareHead, nil, false, nil
	if t.head == nil {
		t.head = newHead()
	}
	t.earlier = t.earlier.after(old, held, s.cfg.Limits(t.id).Traces > 0, s.liveSince(), int64(s.cfg.HoldBack))
	clear(t.heldBack)
	if len(held) > 0 {
		otlp, err := c.holdBack(held)
		if err != nil {
			return err
		}
		t.floor, t.pushFloor = t.pushFloor, after // a trace is held back only once
		if _, _, err := t.head.add(otlp, old.newest); err != nil {
			return fmt.Errorf("hold back traces: %w", err)
		}
		s.bytes.Add(int64(len(otlp)))
		for _, id := range held {
			t.heldBack[id] = true
		}
	}
	t.cuts = append(t.cuts, c)
	return nil
}

// holdBack excludes traces from the block and returns their spans.
func (c *cutHead) holdBack(held []trace.ID) ([]byte, error) {
	mark := make([]bool, len(c.cols.IDs))
	for _, id := range held {
		if no, ok := c.head.findTrace(id); ok {
			mark[no] = true
		}
	}
	var rows []uint32
	for row, no := range c.cols.Trace {
		if mark[no] {
			rows = append(rows, uint32(row))
		}
	}
	var out trace.Builder
	err := c.cols.EachSpan(rows, func(r columnar.RawSpan) error {
		out.SetResource(&c.cols.Resources[r.Resource])
		out.SetScope(&c.cols.Scopes[r.Scope])
		_, err := out.Add(r.Span)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("hold back traces: %w", err)
	}
	c.cols.Excluded = mark
	return out.Append(nil), nil
}

// sealAll turns the cuts of a tenant into blocks.
func (s *Store) sealAll(t *tenantState) error {
	s.sealMu.Lock()
	defer s.sealMu.Unlock()
	for {
		t.mu.Lock()
		if len(t.cuts) == 0 {
			t.mu.Unlock()
			return nil
		}
		c := t.cuts[0]
		t.mu.Unlock()
		b, err := s.seal(t.id, c)
		if err != nil {
			return err
		}
		s.replaceCut(t, c, b)
		if err := s.trimLog(); err != nil {
			return err
		}
	}
}

// seal writes one block and gives it its name. It returns nil if every trace was
// held back.
func (s *Store) seal(tenantID string, c *cutHead) (*localBlock, error) {
	if c.cols.Rows == 0 { // a replayed cut whose spans have left the log; the disk may be full
		return nil, nil
	}
	final := filepath.Join(s.blocksDir(), tenantID, c.id)
	tmp := final + tmpSuffix
	if err := os.RemoveAll(tmp); err != nil {
		return nil, fmt.Errorf("seal block: %w", err)
	}
	w, err := s.blockWriter()
	if err != nil {
		return nil, fmt.Errorf("seal block: %w", err)
	}
	received := c.head.newest
	if s.isOutdated(c.head.oldest, s.cfg.Now()) { // newest may be the time of a replay
		received = c.head.oldest
	}
	m, err := w.Seal(tmp, c.cols, block.SealOptions{Tenant: tenantID, ID: c.id, Created: s.cfg.Now(), Received: time.Unix(0, received)})
	if err != nil {
		return nil, err
	}
	if m.Spans == 0 {
		return nil, os.RemoveAll(tmp)
	}
	if err := os.Rename(tmp, final); err != nil {
		return nil, fmt.Errorf("seal block: %w", err)
	}
	if err := durable.SyncDir(filepath.Dir(final)); err != nil {
		return nil, err
	}
	if err := durable.SyncDir(s.blocksDir()); err != nil {
		return nil, err
	}
	open, err := block.Open(context.Background(), s.bucket, tenantID, c.id, block.OpenOptions{Meta: m, Cache: s.cache})
	if err != nil {
		return nil, err
	}
	s.m.sealed.Inc()
	return &localBlock{meta: m, open: open, after: c.after, newest: c.head.newest}, nil
}

// replaceCut replaces a cut with its block.
func (s *Store) replaceCut(t *tenantState, c *cutHead, b *localBlock) {
	t.mu.Lock()
	t.cuts = t.cuts[1:]
	if b != nil {
		t.blocks = append(t.blocks[:len(t.blocks):len(t.blocks)], b)
	}
	// Only a tenant that fills its heads soon needs the memory again.
	if !c.shared && t.spareHead == nil && 4*c.cols.Rows >= s.cfg.MaxRows {
		c.head.reset()
		t.spareHead = c.head
	}
	t.mu.Unlock()
	s.release(c.bytes)
	signal(s.uploadNow)
}

// trimLog removes the log segments whose spans are all in blocks.
func (s *Store) trimLog() error {
	s.cutting.RLock()
	defer s.cutting.RUnlock()
	if s.isClosed() {
		return nil
	}
	if err := s.wal.RemoveBefore(s.oldestSegment()); err != nil {
		return fmt.Errorf("trim log: %w", err)
	}
	return nil
}

// oldestSegment returns the first log segment with spans that are in no block.
func (s *Store) oldestSegment() uint64 {
	floor := s.segment.Load()
	for _, t := range s.allTenants() {
		t.mu.Lock()
		if t.head.rows > 0 {
			floor = min(floor, t.floor)
		}
		for _, c := range t.cuts {
			floor = min(floor, c.floor)
		}
		t.mu.Unlock()
	}
	return floor
}

// uploadedName is the file that marks an uploaded block. Earlier releases look for
// it too.
const uploadedName = "shipped"

// uploadAll uploads the tenant's blocks that are not in the bucket yet.
func (s *Store) uploadAll(ctx context.Context, t *tenantState) error {
	if s.cfg.Upload == nil {
		return nil
	}
	s.uploadMu.Lock()
	defer s.uploadMu.Unlock()
	t.mu.Lock()
	list := t.blocks
	t.mu.Unlock()
	for _, b := range list {
		if !b.uploadedAt(t).IsZero() {
			continue
		}
		dir, began := filepath.Join(s.blocksDir(), t.id, b.meta.ID), s.cfg.Now()
		if err := s.cfg.Upload(ctx, t.id, dir, b.meta); err != nil {
			return fmt.Errorf("upload block %s: %w", b.meta.ID, err)
		}
		if err := markUploaded(dir); err != nil {
			return err
		}
		t.mu.Lock()
		b.uploaded = s.cfg.Now()
		t.mu.Unlock()
		s.m.uploaded.Inc()
		s.log.Info("uploaded block", "tenant", t.id, "block", b.meta.ID, "spans", b.meta.Spans, "bytes", b.meta.Bytes(),
			"took", b.uploadedAt(t).Sub(began).Round(time.Millisecond))
	}
	return nil
}

func (b *localBlock) uploadedAt(t *tenantState) time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	return b.uploaded
}

func markUploaded(dir string) error {
	f, err := durable.Create(filepath.Join(dir, uploadedName))
	if err != nil {
		return fmt.Errorf("record uploaded block: %w", err)
	}
	if err := errors.Join(f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("record uploaded block: %w", err)
	}
	return durable.SyncDir(dir)
}

// grace delays the removal of a block's files after queries no longer use it.
const grace = time.Minute

// removeUploaded removes blocks that every querier finds in the bucket: first from
// queries, later from the disk, and never before the log has dropped their spans.
func (s *Store) removeUploaded(t *tenantState) {
	now, floor := s.cfg.Now(), s.oldestSegment()
	t.mu.Lock()
	var keep, drop []*localBlock
	for _, b := range t.blocks {
		switch {
		case b.uploaded.IsZero() || now.Sub(b.uploaded) < s.cfg.KeepLocal:
		case b.hidden.IsZero():
			b.hidden = now
		case now.Sub(b.hidden) >= grace && floor >= b.after:
			drop = append(drop, b)
			continue
		}
		keep = append(keep, b)
	}
	t.blocks = keep
	t.mu.Unlock()
	for _, b := range drop {
		s.cache.Forget(b.meta.ID)
		if err := os.RemoveAll(filepath.Join(s.blocksDir(), t.id, b.meta.ID)); err != nil {
			s.logFailure("tidy", t.id, err)
		}
	}
}

// Flush turns all spans into blocks and uploads them.
func (s *Store) Flush(ctx context.Context) error {
	var errs []error
	for _, t := range s.allTenants() {
		t.mu.Lock()
		rows := t.head.rows
		t.mu.Unlock()
		if rows > 0 {
			if err := s.cut(ctx, t, false); err != nil {
				errs = append(errs, fmt.Errorf("flush tenant %s: %w", t.id, err))
				continue
			}
		}
		if err := errors.Join(s.sealAll(t), s.uploadAll(ctx, t)); err != nil {
			errs = append(errs, fmt.Errorf("flush tenant %s: %w", t.id, err))
		}
	}
	return errors.Join(errs...)
}
