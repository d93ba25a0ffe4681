package rangecache

import (
	"bufio"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
)

// A file of the disk cache holds one range, in pieces that are each followed by a checksum of the
// file's name, the piece's number and its bytes. A file that is truncated, changed or renamed
// therefore fails the check, and writes need no fsync.
const (
	pieceSize = 32 << 10
	sumSize   = 4
)

var (
	castagnoli  = crc32.MakeTable(crc32.Castagnoli)
	filePattern = regexp.MustCompile(`^([0-9a-f]{64})-(0|[1-9][0-9]{0,17})-([1-9][0-9]{0,17})\.range$`)
	errChecksum = errors.New("checksum mismatch")
)

// hashed returns the range with a name that is safe in a file name. The names of the objects in a
// folder begin with hashName(folder).
func hashed(r Range) Range {
	folder, object := path.Split(r.Name)
	return Range{Name: hashName(folder) + hashName(object), Start: r.Start, End: r.End}
}

func hashName(name string) string {
	sum := sha256.Sum256([]byte(name))
	return fmt.Sprintf("%x", sum[:16])
}

func fileName(r Range) string { return fmt.Sprintf("%s-%d-%d.range", r.Name, r.Start, r.End) }

func parseFileName(name string) (r Range, ok bool) {
	m := filePattern.FindStringSubmatch(name)
	if m == nil {
		return r, false
	}
	r.Name = m[1]
	r.Start, _ = strconv.ParseInt(m[2], 10, 64) // 18 digits fit
	r.End, _ = strconv.ParseInt(m[3], 10, 64)
	return r, r.Start < r.End
}

// fileSize returns the size of the file for n bytes.
func fileSize(n int64) int64 { return n + (n+pieceSize-1)/pieceSize*sumSize }

func nameSum(r Range) uint32 { return crc32.Checksum([]byte(fileName(r)), castagnoli) }

func writeFile(file string, r Range, data []byte) error {
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	w, seed := bufio.NewWriterSize(f, 2*pieceSize), nameSum(r)
	for piece := range slices.Chunk(data, pieceSize) {
		_, _ = w.Write(piece) // Flush returns the first error
		_, _ = w.Write(binary.LittleEndian.AppendUint32(nil, crc32.Update(seed, castagnoli, piece)))
		seed++
	}
	return errors.Join(w.Flush(), f.Close())
}

// readFile reads a part of the range that a file has.
func readFile(file string, have, want Range) ([]byte, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close() //nolint:errcheck // only read
	from := (want.Start - have.Start) / pieceSize * pieceSize
	to := min((want.End-have.Start+pieceSize-1)/pieceSize*pieceSize, have.size())
	raw := make([]byte, fileSize(to)-fileSize(from))
	if _, err := f.ReadAt(raw, fileSize(from)); err != nil {
		return nil, err
	}
	out, seed := make([]byte, 0, want.size()), nameSum(have)+uint32(from/pieceSize)
	skip := want.Start - have.Start - from
	for stored := range slices.Chunk(raw, pieceSize+sumSize) {
		piece := stored[:len(stored)-sumSize]
		if crc32.Update(seed, castagnoli, piece) != binary.LittleEndian.Uint32(stored[len(piece):]) {
			return nil, errChecksum
		}
		piece = piece[skip:]
		out = append(out, piece[:min(len(piece), cap(out)-len(out))]...)
		seed, skip = seed+1, 0
	}
	return out, nil
}
