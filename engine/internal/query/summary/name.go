package summary

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"
)

// Prefix starts the name of a summary of any version, within the folder of a block.
const Prefix = "summary-"

// Name identifies a summary within a tenant. It says enough to plan a query from a listing alone. It includes a
// checksum of the content, so caches never have to be told about a new summary of the same hour.
type Name struct {
	Host   string // the block in whose folder it lies, so that every release deletes it with that block
	Hour   Hour
	Blocks uint64 // see [Digest]

	contents   uint64 // a bit for each of the tables, and the flags below
	headerSize uint64
	checksum   uint64 // of the header, which has those of the tables
}

// Flags of Name.contents.
const (
	hasNames     = 1 << 16 // series differ by the names of their spans
	wholeWeights = 1 << 17 // no sampling weight has a fraction
)

// String returns the name of the object below the folder of its tenant.
func (n Name) String() string {
	return fmt.Sprintf("%s/%s1-%x-%x-%x-%x-%x", n.Host, Prefix, n.Hour, n.Blocks, n.contents, n.headerSize, n.checksum)
}

// ParseName is the reverse of [Name.String]. It returns false for other objects and versions.
func ParseName(text string) (Name, bool) {
	host, rest, _ := strings.Cut(text, "/"+Prefix+"1-")
	var v [5]uint64
	for i, part := range strings.SplitN(rest, "-", len(v)) {
		v[i], _ = strconv.ParseUint(part, 16, 64) // after an error, the name prints differently
	}
	n := Name{host, Hour(v[0]), v[1], v[2], v[3], v[4]}
	plausible := n.Hour > 0 && n.Hour < lastHour && n.headerSize <= maxPart && !strings.ContainsAny(host, `/\.`)
	return n, plausible && n.String() == text
}

// Digest identifies a set of blocks by their IDs.
func Digest(ids []string) uint64 {
	return xxhash.Sum64String(strings.Join(slices.Sorted(slices.Values(ids)), "\n"))
}
