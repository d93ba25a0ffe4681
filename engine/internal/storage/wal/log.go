package wal

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/klauspost/compress/s2"

	"github.com/ringctl/ringctl/internal/support/folderlock"
)

var (
	// ErrFull is wrapped when the disk or a quota is full. Nothing that was
	// acknowledged is lost, and appends work again when there is space.
	ErrFull = errors.New("no space left for the WAL")
	// ErrClosed is returned after Close.
	ErrClosed = errors.New("wal: log is closed")
	// ErrTooLarge is wrapped when a record is larger than Options.MaxRecord.
	ErrTooLarge = errors.New("record is too large for the WAL")

	errVersion = errors.New("segment has format version")
)

// Options configures a log. The zero value suits production.
type Options struct {
	// SegmentBytes is the size at which a segment is closed and the next one
	// begins. Default 64 MiB.
	SegmentBytes int64
	// MaxRecord is the largest record, before compression. Default 64 MiB.
	MaxRecord int
	// Raw stores records uncompressed.
	Raw bool
	// FS is the file system. Default Disk.
	FS FS
	// Rand makes the markers of segments. Default crypto/rand.
	Rand io.Reader
}

func (o *Options) setDefaults() {
	if o.SegmentBytes <= 0 {
		o.SegmentBytes = 64 << 20
	}
	if o.MaxRecord <= 0 {
		o.MaxRecord = 64 << 20
	}
	if o.FS == nil {
		o.FS = Disk{}
	}
	if o.Rand == nil {
		o.Rand = rand.Reader
	}
}

// minCompress is the size below which a record is stored as it is.
const minCompress = 64

// keptBuffer is the largest buffer that is kept for reuse.
const keptBuffer = 8 << 20

// Log is a write-ahead log in a folder of its own: two logs in one folder would
// remove each other's segments. Safe for concurrent use.
type Log struct {
	dir   string
	lock  io.Closer
	opt   Options
	found []segmentID // segments found by Open, for Replay
	stage sync.Pool   // *[]byte for drafts, which are made outside the locks

	synced     segmentInfo // what the file [syncedName] said at Open
	syncedFile *os.File    // nil if there is none

	// mu guards the group that collects records. It is never held during I/O.
	mu     sync.Mutex
	open   *group
	closed bool

	// flush is held while writing: one group, a rotation or a removal. Lock order:
	// flush before mu.
	flush    sync.Mutex
	segments []segmentInfo // on disk, oldest first; the current one last
	current  *segment      // nil until the next group needs one
	next     uint64        // number of the next segment
}

// group is a set of records that become durable together.
type group struct {
	drafts *[]byte  // the buffer of the first record, to which the others are added
	sums   []uint32 // of the payload of each record
	done   chan struct{}
	err    error // set before done is closed
}

type segment struct {
	id   segmentID
	path string
	file File
	size int64 // up to the last durable record
}

type segmentInfo struct {
	id   segmentID
	size int64
}

// Open takes dir, which is made if it is missing, and finds the segments in it.
// No segment is written before the first Append. Call Replay before appending.
// The error wraps folderlock.ErrInUse, and names the folder and the process, when another
// process has dir; one that crashed has not.
func Open(dir string, o Options) (*Log, error) {
	o.setDefaults()
	if uint64(o.MaxRecord) > 1<<30 {
		return nil, fmt.Errorf("wal: MaxRecord %d is above 1 GiB", o.MaxRecord)
	}
	if err := o.FS.MkdirAll(dir); err != nil {
		return nil, explain("make directory", dir, err)
	}
	lock, err := lockFolder(o.FS, dir)
	if err != nil {
		return nil, fmt.Errorf("wal: %w", err)
	}
	l := &Log{dir: dir, lock: lock, opt: o, next: 1}
	if err := l.findSegments(); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	l.openSynced()
	return l, nil
}

// lockFolder locks a folder of the real disk. Simulated folders need no lock.
func lockFolder(f FS, dir string) (io.Closer, error) {
	if _, ok := f.(Disk); !ok {
		return io.NopCloser(nil), nil
	}
	return folderlock.Acquire(dir)
}

// findSegments lists the segments of the folder.
func (l *Log) findSegments() error {
	names, err := l.opt.FS.ReadDir(l.dir)
	if err != nil {
		return explain("list", l.dir, err)
	}
	for _, name := range names {
		id, ok := parseName(name)
		if !ok {
			continue
		}
		size, err := l.sizeOf(id)
		if err != nil {
			return err
		}
		l.found = append(l.found, id)
		l.segments = append(l.segments, segmentInfo{id, size})
		l.next = max(l.next, id.num+1)
	}
	slices.SortFunc(l.found, func(a, b segmentID) int { return cmp.Compare(a.num, b.num) })
	slices.SortFunc(l.segments, func(a, b segmentInfo) int { return cmp.Compare(a.id.num, b.id.num) })
	return nil
}

func (l *Log) path(name string) string { return filepath.Join(l.dir, name) }

func (l *Log) sizeOf(id segmentID) (int64, error) {
	f, err := l.opt.FS.Open(l.path(id.name()))
	if err != nil {
		return 0, explain("open", id.name(), err)
	}
	size, err := f.Size()
	if cerr := f.Close(); err == nil {
		err = cerr
	}
	return size, explain("size of", id.name(), err)
}

// Append returns nil when rec is durable. rec is not kept. When ctx ends first,
// its error is returned and the record may or may not be in the log. Errors wrap
// ErrFull, ErrTooLarge, ErrClosed or what the disk said.
func (l *Log) Append(ctx context.Context, rec []byte) error { return l.AppendParts(ctx, rec) }

// AppendParts is Append for a record that consists of several parts. It spares the caller a copy.
func (l *Log) AppendParts(ctx context.Context, parts ...[]byte) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	size := 0
	for _, part := range parts {
		size += len(part)
	}
	if size > l.opt.MaxRecord {
		return fmt.Errorf("wal: %w: %d bytes, the limit is %d", ErrTooLarge, size, l.opt.MaxRecord)
	}
	g, leads, err := l.joinGroup(l.draft(parts, size))
	if err != nil {
		return err
	}
	if leads {
		return l.commitGroup(g)
	}
	select {
	case <-g.done:
		return g.err
	case <-ctx.Done():
		return fmt.Errorf("wal: waiting for the disk: %w", context.Cause(ctx))
	}
}

// buffer returns room for the header of a record, with capacity for a payload of a size.
func (l *Log) buffer(size int) *[]byte {
	buf, ok := l.stage.Get().(*[]byte)
	if !ok {
		buf = new([]byte)
	}
	*buf = slices.Grow((*buf)[:0], recordSize+size)[:recordSize]
	return buf
}

func (l *Log) recycle(buf *[]byte) {
	if cap(*buf) <= keptBuffer {
		l.stage.Put(buf)
	}
}

// draft returns a record that has no segment yet, and the checksum of its payload. It takes no lock of the log.
func (l *Log) draft(parts [][]byte, size int) (_ *[]byte, sum uint32) {
	raw := l.buffer(size)
	for _, part := range parts {
		*raw = append(*raw, part...)
	}
	if l.opt.Raw || size < minCompress {
		return raw, finishDraft(*raw, 0)
	}
	packed := l.buffer(s2.MaxEncodedLen(size))
	stored := len(s2.Encode((*packed)[recordSize:cap(*packed)], (*raw)[recordSize:]))
	if stored >= size {
		l.recycle(packed)
		return raw, finishDraft(*raw, 0)
	}
	l.recycle(raw)
	*packed = (*packed)[:recordSize+stored]
	return packed, finishDraft(*packed, flagS2)
}

// joinGroup adds a draft to the group that collects records, and takes over its buffer. The first one to join must
// commit the group.
func (l *Log) joinGroup(draft *[]byte, sum uint32) (g *group, leads bool, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil, false, ErrClosed
	}
	if leads = l.open == nil; leads {
		l.open = &group{drafts: draft, done: make(chan struct{})}
	} else {
		*l.open.drafts = append(*l.open.drafts, *draft...)
		l.recycle(draft)
	}
	l.open.sums = append(l.open.sums, sum)
	return l.open, leads, nil
}

// commitGroup waits for the disk, while other records join, and then makes the
// whole group durable.
func (l *Log) commitGroup(g *group) error {
	l.flush.Lock()
	defer l.flush.Unlock()
	l.mu.Lock()
	l.open = nil
	closed := l.closed
	l.mu.Unlock()
	if closed {
		g.err = ErrClosed
	} else {
		g.err = l.commit(g)
	}
	close(g.done)
	l.recycle(g.drafts)
	return g.err
}

// commit makes a group durable, if need be in a fresh segment. The caller holds
// flush.
func (l *Log) commit(g *group) error {
	if l.current != nil && l.current.size >= l.opt.SegmentBytes {
		// All of it is durable, so an error of close changes nothing.
		_ = l.closeCurrent()
	}
	err := l.write(g)
	var lost *syncError
	if errors.As(err, &lost) {
		err = l.write(g) // the segment is given up; this goes to a new one
	}
	return err
}

// syncError marks a failed fsync: the segment must not be trusted further.
type syncError struct{ err error }

func (e *syncError) Error() string { return e.err.Error() }
func (e *syncError) Unwrap() error { return e.err }

func (l *Log) write(g *group) error {
	fresh := l.current == nil
	if fresh {
		if err := l.create(); err != nil {
			return err
		}
	}
	s, records := l.current, *g.drafts
	s.id.stamp(records, g.sums)
	if fresh {
		records = append(s.id.appendHeader(nil), records...)
	}
	if _, err := s.file.WriteAt(records, s.size); err != nil {
		return l.undo(explain("write", s.path, err), fresh)
	}
	if err := s.file.Sync(); err != nil {
		l.abandon(fresh)
		return &syncError{explain("sync", s.path, err)}
	}
	if fresh {
		if err := l.opt.FS.SyncDir(l.dir); err != nil {
			l.abandon(fresh)
			return &syncError{explain("sync directory", l.dir, err)}
		}
		l.segments = append(l.segments, segmentInfo{id: s.id})
	}
	s.size += int64(len(records))
	l.segments[len(l.segments)-1].size = s.size
	l.noteSynced(s)
	return nil
}

// create makes the file of the next segment. Its name becomes durable with the
// first group.
func (l *Log) create() error {
	id := segmentID{num: l.next}
	if _, err := io.ReadFull(l.opt.Rand, id.marker[:]); err != nil {
		return fmt.Errorf("wal: make marker: %w", err)
	}
	path := l.path(id.name())
	f, err := l.opt.FS.Create(path)
	if err != nil {
		return explain("create", path, err)
	}
	l.next++
	l.current = &segment{id: id, path: path, file: f}
	return nil
}

// undo reverts a failed write, so that no torn record stays inside the segment. It
// abandons a segment that cannot be truncated.
func (l *Log) undo(cause error, fresh bool) error {
	if fresh || l.current.file.Truncate(l.current.size) != nil {
		l.abandon(fresh)
	}
	return cause
}

// abandon stops using the current segment after a failure. It cuts off what is not
// durable if the disk allows that; otherwise replay finds unacknowledged records.
// It removes a segment without durable records. The failure has been reported, so
// further errors are dropped.
func (l *Log) abandon(fresh bool) {
	s := l.current
	l.current = nil
	if !fresh {
		_ = s.file.Truncate(s.size)
	}
	_ = s.file.Close()
	if fresh {
		_ = l.opt.FS.Remove(s.path)
	}
}

func (l *Log) closeCurrent() error {
	s := l.current
	if s == nil {
		return nil
	}
	l.current = nil
	return explain("close", s.path, s.file.Close())
}

// Rotate ends the current segment and returns the number of the next one. Every
// record whose Append returned before Rotate was called is in a segment below
// that number.
func (l *Log) Rotate() (uint64, error) {
	l.flush.Lock()
	defer l.flush.Unlock()
	if l.isClosed() {
		return 0, ErrClosed
	}
	err := l.closeCurrent()
	return l.next, err
}

// RemoveBefore deletes the segments with numbers below seg, oldest first,
// except the one being written. On error some may remain.
func (l *Log) RemoveBefore(seg uint64) error {
	l.flush.Lock()
	defer l.flush.Unlock()
	if l.isClosed() {
		return ErrClosed
	}
	removed := false
	for len(l.segments) > 0 {
		id := l.segments[0].id
		if id.num >= seg || l.current != nil && l.current.id == id {
			break
		}
		if err := l.opt.FS.Remove(l.path(id.name())); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return explain("remove", id.name(), err)
		}
		l.segments = l.segments[1:]
		removed = true
	}
	if !removed {
		return nil
	}
	return explain("sync directory", l.dir, l.opt.FS.SyncDir(l.dir))
}

func (l *Log) isClosed() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.closed
}

// Stats describes the log's files.
type Stats struct {
	Segments int
	Bytes    int64
	Oldest   uint64 // number of the oldest segment, 0 when there is none
	Next     uint64 // number of the segment after the newest
}

// Stats returns the present state; it waits for a running write.
func (l *Log) Stats() Stats {
	l.flush.Lock()
	defer l.flush.Unlock()
	s := Stats{Segments: len(l.segments), Bytes: l.size(), Next: l.next}
	if len(l.segments) > 0 {
		s.Oldest = l.segments[0].id.num
	}
	return s
}

// size returns the bytes of all segments. The caller holds flush.
func (l *Log) size() (n int64) {
	for _, seg := range l.segments {
		n += seg.size
	}
	return n
}

// LastWrite returns when the segments that Open found were last written, or the zero time if that is unknown.
func (l *Log) LastWrite() (last time.Time) {
	for _, id := range l.found {
		if info, err := os.Stat(l.path(id.name())); err == nil && info.ModTime().After(last) {
			last = info.ModTime()
		}
	}
	return last
}

// Close waits for the running write and closes the log. Appends that are
// waiting for their turn return ErrClosed, and the folder is free for others. A
// second Close returns nil.
func (l *Log) Close() error {
	l.mu.Lock()
	was := l.closed
	l.closed = true
	l.mu.Unlock()
	l.flush.Lock()
	defer l.flush.Unlock()
	err := l.closeCurrent()
	if !was && l.syncedFile != nil {
		err = errors.Join(err, l.syncedFile.Close())
	}
	if !was {
		err = errors.Join(err, l.lock.Close())
	}
	return err
}
