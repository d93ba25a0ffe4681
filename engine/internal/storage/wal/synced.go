package wal

import (
	"encoding/binary"
	"hash/crc32"
	"io"
	"os"

	"github.com/ringctl/ringctl/internal/support/durable"
)

// syncedName names the file with the end of the last durable group. Without it, damage to that group would look like
// a write that a crash has interrupted, and its records would be dropped without a report.
//
// The file is written after the sync and before the acknowledgement, and is not synced itself. So it never claims too
// much, and only a power cut can leave it behind. Simulated folders have none.
const syncedName = "synced"

// syncedSize is the size of the file: the number, marker and durable size of a segment, and a checksum.
const syncedSize = 8 + markerSize + 8 + 4

// openSynced reads the file and keeps it open. The log works without it.
func (l *Log) openSynced() {
	if _, ok := l.opt.FS.(Disk); !ok {
		return
	}
	f, err := durable.Open(l.path(syncedName), os.O_RDWR|os.O_CREATE)
	if err != nil {
		return
	}
	l.syncedFile = f
	var b [syncedSize]byte
	_, err = io.ReadFull(io.NewSectionReader(f, 0, syncedSize), b[:])
	if err == nil && crc32.Checksum(b[:20], castagnoli) == binary.LittleEndian.Uint32(b[20:]) {
		l.synced.id = segmentID{num: binary.LittleEndian.Uint64(b[:]), marker: [markerSize]byte(b[8:])}
		l.synced.size = int64(binary.LittleEndian.Uint64(b[12:]))
	}
}

// noteSynced records that a segment is durable up to its size. The caller holds flush.
func (l *Log) noteSynced(s *segment) {
	if l.syncedFile == nil {
		return
	}
	b := binary.LittleEndian.AppendUint64(make([]byte, 0, syncedSize), s.id.num)
	b = binary.LittleEndian.AppendUint64(append(b, s.id.marker[:]...), uint64(s.size))
	b = binary.LittleEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
	_, _ = l.syncedFile.WriteAt(b, 0) // the group is durable all the same
}

// syncedUpTo returns a size up to which a segment was durable before Open; 0 if none is known.
func (l *Log) syncedUpTo(id segmentID) int64 {
	if l.synced.id != id {
		return 0
	}
	return l.synced.size
}
