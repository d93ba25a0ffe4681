package diskspace

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// Config configures a Disk.
type Config struct {
	// Dir is a folder on the file system. It need not exist yet.
	Dir string
	// Ballast is the name of the folder in Dir with the files that [Disk.Spend] gives up. Empty: there are none.
	Ballast string
	// KeepPercent is the share that retention keeps free; 0 for none.
	KeepPercent float64
	// Measure replaces the measurement of the file system.
	Measure func() (size, free Amount)
}

// Disk is a file system that tempod writes to. It is safe for concurrent use.
type Disk struct {
	cfg     Config
	last    atomic.Pointer[measurement]
	wish    atomic.Pointer[wish]
	refused atomic.Int64 // the bytes of the latest check that failed, until they fit
	ballast sync.Mutex   // held while its files change
}

type measurement struct {
	Usage
	at time.Time
}

type wish struct {
	bytes int64
	until time.Time
}

// New returns a Disk. It writes nothing before [Disk.Refill].
func New(cfg Config) *Disk {
	if cfg.Measure == nil {
		cfg.Measure = func() (size, free Amount) { return measure(existing(cfg.Dir)) }
	}
	return &Disk{cfg: cfg}
}

// Same reports whether two folders are on one file system, or will be once they exist.
func Same(a, b string) bool { return device(existing(a)) == device(existing(b)) }

// existing returns a folder, or the nearest one above it that exists.
func existing(dir string) string {
	for {
		_, err := os.Stat(dir)
		if !errors.Is(err, fs.ErrNotExist) || filepath.Dir(dir) == dir {
			return dir
		}
		dir = filepath.Dir(dir)
	}
}

// Usage measures the disk.
func (d *Disk) Usage() Usage {
	if d == nil {
		return Usage{}
	}
	size, free := d.cfg.Measure()
	if free.Inodes > size.Inodes { // some shared folders make both numbers up
		size.Inodes, free.Inodes = 0, 0
	}
	u := Usage{Size: size, Free: free, KeepPercent: d.cfg.KeepPercent}
	if w := d.wish.Load(); w != nil && time.Now().Before(w.until) && w.bytes <= size.Bytes/2 {
		u.wanted = w.bytes
	}
	d.last.Store(&measurement{u, time.Now()})
	return u
}

// Recent is [Disk.Usage] for callers that run for each export. On a network file system a measurement is a round trip,
// so it reuses one of the last tenth of a second that had more room than a disk can fill in that time.
func (d *Disk) Recent() Usage {
	const life, plenty = 100 * time.Millisecond, 1 << 30
	if d == nil {
		return Usage{}
	}
	if m := d.last.Load(); m != nil && m.Spare() > plenty && time.Since(m.at) < life {
		return m.Usage
	}
	return d.Usage()
}

// Check returns an error that wraps syscall.ENOSPC unless some more bytes leave the reserve free.
func (d *Disk) Check(bytes int64) error {
	u := d.Recent()
	if u.Fits(bytes) {
		return nil
	}
	d.refused.Store(bytes)
	switch reserve := u.Reserve(); {
	case u.Free.Inodes < reserve.Inodes:
		return fmt.Errorf("%w: %d inodes are free, and %d are reserved for maintenance",
			syscall.ENOSPC, u.Free.Inodes, reserve.Inodes)
	default:
		return fmt.Errorf("%w: %d bytes are free, %d are needed, and %d are reserved for maintenance",
			syscall.ENOSPC, u.Free.Bytes, bytes, reserve.Bytes)
	}
}

// Want raises the floor for some seconds, for a write that [Disk.Check] has refused and that will be tried again. If it
// is larger than the room between reserve and floor, retention by free space would otherwise never make it fit. A write
// of more than half the disk is not worth the blocks that it would cost.
func (d *Disk) Want(bytes int64) { d.wish.Store(&wish{bytes, time.Now().Add(3 * time.Second)}) }

// Now returns the time by the clock of the file system, which may be that of a server. It needs no free space.
func (d *Disk) Now() (time.Time, error) {
	if err := touch(d.cfg.Dir); err != nil {
		return time.Time{}, fmt.Errorf("touch %s: %w", d.cfg.Dir, err)
	}
	info, err := os.Stat(d.cfg.Dir)
	if err != nil {
		return time.Time{}, err
	}
	return info.ModTime(), nil
}

// IsFull reports whether a write has failed for lack of bytes or inodes, or for a quota.
func IsFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) || isFullHere(err)
}
