package register

import (
	"crypto/rand"
	"encoding/hex"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/support/durable"
)

// identity has the ID of a disk, and a count that shows whether the disk has gone back in time.
//
// A copy of a volume has the ID of its original, but not the spans that came later. So the count grows after spans have
// arrived, and other processes and the bucket remember it. A disk that is told a count which it has never had is such a
// copy. It takes a new ID, and its original is then an absent disk like any other.
type identity struct {
	dir   string
	disk  string
	isNew bool // this process has made the ID
	// The disk had base at the start. This process has counted from first to count; first is 0 until then.
	base, first, count int64
}

const (
	idFile    = "disk-id"
	countFile = "disk-count"
)

var validDiskID = regexp.MustCompile(`^[0-9a-f]{12}$`)

// loadIdentity returns the identity in a directory. Its disk is "" if there is none.
func loadIdentity(dir string) identity {
	read := func(name string) string {
		text, _ := os.ReadFile(filepath.Join(dir, name)) // a file that cannot be read makes the disk look new or old
		return strings.TrimSpace(string(text))
	}
	id := identity{dir: dir, disk: validDiskID.FindString(read(idFile))}
	id.base, _ = strconv.ParseInt(read(countFile), 10, 64)
	id.count = id.base
	return id
}

// renewed returns the identity with a new ID, which it stores.
func (id identity) renewed() (identity, error) {
	random := make([]byte, 6)
	rand.Read(random) // never returns an error
	random[0] |= 1    // a mark of 0 stands for none
	id.disk = hex.EncodeToString(random)
	id.isNew = true
	return id, durable.WriteFile(filepath.Join(id.dir, idFile), []byte(id.disk+"\n"))
}

// storeNextCount returns a count that is on the disk. It follows the clock, so that a copy does not repeat the counts
// of its original.
func (id identity) storeNextCount() (int64, error) {
	next := max(id.count+1, time.Now().UnixMilli())
	return next, durable.WriteFile(filepath.Join(id.dir, countFile), []byte(strconv.FormatInt(next, 10)+"\n"))
}

// hasHad reports whether this disk can have told others a count.
func (id identity) hasHad(count int64) bool {
	return count <= id.base || (count >= id.first && count <= id.count)
}
