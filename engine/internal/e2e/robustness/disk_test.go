package robustness

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// disk is the data directory of a node.
type disk struct {
	node    *node
	dir     string
	takenAt time.Time // of a snapshot
}

func (w *world) newDisk(n *node) *disk { return &disk{node: n, dir: w.newDirectory(n.name)} }

func (w *world) newDirectory(name string) string {
	w.directories++
	dir := filepath.Join(w.root, fmt.Sprint(name, ".", w.directories))
	w.must(os.Mkdir(dir, 0o700))
	return dir
}

// fakeReserve creates sparse files in place of the megabytes of noise with which tempod reserves space. Writing the
// noise at each start would take a tenth of the CPU time of the test.
func (w *world) fakeReserve(walDir string) {
	dir := filepath.Join(walDir, "reserve")
	w.must(os.MkdirAll(dir, 0o700))
	for i := range 32 {
		f, err := os.Create(filepath.Join(dir, fmt.Sprint(i, ".tmp")))
		w.must(err)
		w.must(errors.Join(f.Truncate(128<<10), f.Close()))
	}
}

// destroyDisk takes the disk of a node that is down. The node gets an empty disk if it starts again.
func (w *world) destroyDisk(n *node) { n.disk = nil }

// moveDisk gives a disk a new directory with a copy of its files. tempod reads the time at which some files were
// written, so the copies get their times by the virtual clock.
func (w *world) moveDisk(d *disk) {
	from := d.dir
	d.dir = w.newDirectory(d.node.name)
	w.clocks.compare()
	w.must(filepath.WalkDir(from, func(path string, entry fs.DirEntry, err error) error {
		to := d.dir + strings.TrimPrefix(path, from)
		switch {
		case err != nil:
		case entry.Name() == "reserve": // see fakeReserve
			return fs.SkipDir
		case entry.IsDir():
			return os.MkdirAll(to, 0o700)
		default:
			err = w.copyFile(path, to)
		}
		if errors.Is(err, fs.ErrNotExist) { // its process has just deleted it
			return nil
		}
		return err
	}))
}

func (w *world) copyFile(from, to string) error {
	info, err := os.Stat(from)
	if err != nil {
		return err
	}
	content, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	if err := os.WriteFile(to, content, 0o600); err != nil {
		return err
	}
	return os.Chtimes(to, time.Time{}, w.clocks.virtual(info.ModTime()))
}

// clocks holds readings of the real clock, which dates files, together with the virtual time of each reading.
type clocks []struct{ real, virtual time.Time }

func (c *clocks) compare() {
	var now syscall.Timeval
	if syscall.Gettimeofday(&now) == nil { // package time knows only the virtual clock
		*c = append(*c, struct{ real, virtual time.Time }{time.Unix(0, now.Nano()), time.Now()})
	}
}

// virtual returns the first virtual time that is known to be after a time of the real clock. A time from outside the
// run of this history is a virtual time already.
func (c *clocks) virtual(t time.Time) time.Time {
	readings := *c
	i, _ := slices.BinarySearchFunc(readings, t, func(r struct{ real, virtual time.Time }, t time.Time) int {
		return r.real.Compare(t)
	})
	if i == len(readings) || t.Before(readings[0].real.Add(-time.Second)) {
		return t
	}
	return readings[i].virtual
}
