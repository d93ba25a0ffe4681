package rangecache

import (
	"context"
	"fmt"
	"maps"
	"path"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
)

// Remote is a cache that processes share. It returns only undamaged values.
type Remote interface {
	Get(ctx context.Context, key string) (value []byte, ok bool)
	// Put does not wait. The value must not change afterwards.
	Put(key string, value []byte)
}

// loadRange reads a range that is not in memory.
func (r *Reader) loadRange(ctx context.Context, want Range) ([]byte, error) {
	if data, ok := r.cfg.Disk.read(want); ok {
		return data, nil
	}
	data, ok := r.getRemote(ctx, want)
	if !ok {
		var err error
		data, err = r.ReadRange(ctx, want.Name, want.Start, want.size())
		if err != nil || int64(len(data)) < want.size() {
			return data, err
		}
		r.putRemote(want, data)
	}
	r.cfg.Disk.write(want.Name, want.Start, data)
	return data, nil
}

const (
	maxObject = 64 << 20
	// wholeSuffix tells a whole object from a range at its start. No object name has a colon.
	wholeSuffix = ":whole"
)

// loadObject reads a whole object.
func (r *Reader) loadObject(ctx context.Context, name string) ([]byte, error) {
	whole := Range{Name: name + wholeSuffix, Role: Footer}
	if data, ok := r.cfg.Disk.readWhole(whole.Name); ok {
		return data, nil
	}
	data, ok := r.getRemote(ctx, whole)
	if !ok {
		var err error
		if data, err = bucket.ReadAll(ctx, r.Store, name, maxObject); err != nil {
			return nil, err
		}
		r.putRemote(whole, data)
	}
	r.cfg.Disk.write(whole.Name, 0, data)
	return data, nil
}

func (r Range) key() string { return fmt.Sprintf("range %d %d %s", r.Start, r.End, r.Name) }

func (r *Reader) getRemote(ctx context.Context, want Range) ([]byte, bool) {
	remote := r.cfg.Remote[want.Role]
	if remote == nil || r.distrusts(path.Dir(want.Name)+"/") {
		return nil, false
	}
	return remote.Get(ctx, want.key())
}

func (r *Reader) putRemote(have Range, data []byte) {
	if remote := r.cfg.Remote[have.Role]; remote != nil {
		remote.Put(have.key(), data)
	}
}

// Entries of a remote cache cannot be listed and removed. So after damage, reads of the folder
// bypass and overwrite them for distrustFor.
const distrustFor = 24 * time.Hour

// distrust requires r.mu.
func (r *Reader) distrust(folder string) {
	maps.DeleteFunc(r.damaged, func(_ string, t time.Time) bool { return time.Since(t) >= distrustFor })
	r.damaged[folder] = time.Now()
}

func (r *Reader) distrusts(folder string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.Since(r.damaged[folder]) < distrustFor
}
