package remotewrite

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/ringctl/ringctl/internal/support/durable"
)

// queue keeps the requests of collections on disk until they are sent: one file per collection, named by its number.
type queue struct {
	dir  string
	most int64 // bytes; beyond it the oldest files are removed

	mu    sync.Mutex
	files []queued
	next  uint64
	bytes int64
	wake  chan struct{} // has an element when there may be files
}

type queued struct {
	name    string
	size    int64
	written time.Time
}

// queuedName matches the files of a queue, and those that a crash has left unfinished.
var queuedName = regexp.MustCompile(`^([0-9a-f]{16})\.v[12](\.tmp-\d+)?$`)

func openQueue(dir string, most int64, log *slog.Logger) (*queue, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	q := &queue{dir: dir, most: most, wake: make(chan struct{}, 1)}
	entries, err := os.ReadDir(dir) // sorted by name, and so by number
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		path, parts := filepath.Join(dir, e.Name()), queuedName.FindStringSubmatch(e.Name())
		info, err := e.Info()
		if err != nil || parts == nil || !info.Mode().IsRegular() {
			log.Warn("remote write: a file or directory is not a part of the queue and is skipped", "path", path)
			continue
		}
		if parts[2] != "" {
			_ = os.Remove(path) // the next start tries again
			continue
		}
		n, _ := strconv.ParseUint(parts[1], 16, 64) // 16 digits fit
		q.files = append(q.files, queued{e.Name(), info.Size(), info.ModTime()})
		q.bytes += info.Size()
		q.next = n + 1
	}
	q.signal()
	return q, nil
}

func (q *queue) signal() {
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

// push adds the compressed requests of one collection. They are durable when it returns. It reports how many files had to be
// removed to make room.
func (q *queue) push(version string, requests [][]byte) (removed int, err error) {
	var data []byte
	for _, packed := range requests {
		data = append(binary.AppendUvarint(data, uint64(len(packed))), packed...)
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	name := fmt.Sprintf("%016x.%s", q.next, version)
	if err := durable.WriteFile(filepath.Join(q.dir, name), data); err != nil {
		return 0, err
	}
	q.next++
	q.files = append(q.files, queued{name, int64(len(data)), time.Now()})
	q.bytes += int64(len(data))
	for q.most > 0 && q.bytes > q.most && len(q.files) > 1 {
		if err := q.removeLocked(q.files[0].name); err != nil {
			return removed, err
		}
		removed++
	}
	q.signal()
	return removed, nil
}

// first returns the oldest requests, and the version of their encoding. There are none when the name is empty.
func (q *queue) first() (file queued, version string, requests [][]byte, err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.files) == 0 {
		return file, "", nil, nil
	}
	file = q.files[0]
	_, version, _ = strings.Cut(file.name, ".")
	data, err := os.ReadFile(filepath.Join(q.dir, file.name))
	if err != nil {
		return file, "", nil, err
	}
	for len(data) > 0 {
		n, used := binary.Uvarint(data)
		if used <= 0 || n > uint64(len(data)-used) {
			return file, "", nil, errors.New("the file is damaged")
		}
		requests = append(requests, data[used:used+int(n)])
		data = data[used+int(n):]
	}
	return file, version, requests, nil
}

// remove removes a file that was sent. It may be gone already.
func (q *queue) remove(name string) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.removeLocked(name)
}

func (q *queue) removeLocked(name string) error {
	for i, f := range q.files {
		if f.name == name {
			q.files = append(q.files[:i:i], q.files[i+1:]...)
			q.bytes -= f.size
			break
		}
	}
	if err := os.Remove(filepath.Join(q.dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// size returns the number of files and their bytes.
func (q *queue) size() (files int, bytes int64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.files), q.bytes
}
