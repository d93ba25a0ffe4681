package parquet

import (
	"errors"
	"os"
)

// spoolBytes is the size from which a spool with a folder moves its bytes to a file.
const spoolBytes = 1 << 20

// spool holds bytes that wait for their place in a file. The zero value keeps them in memory.
type spool struct {
	dir    string
	file   *os.File
	inFile int    // bytes
	buf    []byte // those after them
	read   []byte
}

// SpoolIn makes the writer keep families and bloom filters in temporary files in a folder until they are written. The
// filters take a byte for each ID in each column, so they would make its memory grow with the file. [Writer.Close] and
// [Writer.Discard] remove these files.
func (f *Writer) SpoolIn(dir string) { f.deferred.dir, f.filters.dir = dir, dir }

// Discard removes the temporary files of a writer that will not be closed.
func (f *Writer) Discard() error { return errors.Join(f.deferred.remove(), f.filters.remove()) }

// putAside adds bytes to a spool and returns their position there.
func (f *Writer) putAside(s *spool, b []byte) (at int) {
	at, s.buf = s.size(), append(s.buf, b...)
	if s.dir != "" && len(s.buf) >= spoolBytes {
		f.fail(s.flush())
	}
	return at
}

// writeFrom writes the bytes of one call of putAside.
func (f *Writer) writeFrom(s *spool, at, n int) {
	if at >= s.inFile {
		f.write(s.buf[at-s.inFile:][:n])
		return
	}
	s.read = extend(s.read[:0], n)
	_, err := s.file.ReadAt(s.read, int64(at))
	f.fail(err)
	f.write(s.read)
}

func (s *spool) size() int { return s.inFile + len(s.buf) }

func (s *spool) reset() { s.inFile, s.buf = 0, s.buf[:0] }

func (s *spool) flush() (err error) {
	if s.file == nil {
		s.file, err = os.CreateTemp(s.dir, "spool-")
		if err != nil {
			return err
		}
	}
	_, err = s.file.WriteAt(s.buf, int64(s.inFile))
	s.inFile, s.buf = s.size(), s.buf[:0]
	return err
}

func (s *spool) remove() error {
	file := s.file
	*s = spool{}
	if file == nil {
		return nil
	}
	return errors.Join(file.Close(), os.Remove(file.Name()))
}
