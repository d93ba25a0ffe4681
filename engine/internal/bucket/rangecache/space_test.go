package rangecache

import (
	"fmt"
	"log/slog"
	"os"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

func TestDiskCacheGivesWayOnAFillingDisk(t *testing.T) {
	dir := t.TempDir()
	d, err := OpenDisk(dir, 1<<30, slog.New(slog.DiscardHandler), prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	var room int64 // for the cache, in files of one disk block
	files := func() int64 {
		entries, _ := os.ReadDir(dir)
		return int64(len(entries)) - 1 // the lock
	}
	d.KeepWithin(func() int64 { return (room - files()) * diskBlock })
	for i, c := range []struct{ room, writes, want int64 }{{10, 5, 5}, {10, 20, 10}, {3, 0, 3}, {0, 1, 0}, {10, 2, 2}} {
		room = c.room
		for n := range c.writes {
			d.write(fmt.Sprint(i, n), 0, make([]byte, diskBlock-100))
			d.flush()
		}
		if d.flush(); files() != c.want {
			t.Errorf("step %d: got %d files, want %d", i, files(), c.want)
		}
	}
}
