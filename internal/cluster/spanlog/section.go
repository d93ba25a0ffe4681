package spanlog

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
)

// SectionBytes is the size at which a section ends.
const SectionBytes = 48 << 20

// Section is a range of records of one partition that becomes one block per tenant. It ends with a closing record (see
// Client.CloseSection), or before the first record that endsBefore accepts.
type Section struct {
	Partition int32
	Start     int64     // offset of the first record
	Began     time.Time // timestamp of the first record
	length    time.Duration
	bytes     int
	crowd     *crowd // nil if its length does not depend on its tenants
	// truncations tells sections apart that have the same offsets, see [Progress].
	truncations int
}

// maxTenants is the number of tenants above which a section is crowded. Each of them gets a block, which is four
// objects however few spans it has, so a crowded section lasts longer.
const maxTenants = 100

// crowd counts the tenants of a section. The copies of a Section share it, so they learn what later records show.
type crowd struct {
	length  time.Duration   // of the section, once it is crowded
	tenants map[string]bool // belongs to the reader
	full    atomic.Bool
}

// newSection returns the section that begins with a record, which has yet to be added.
func newSection(c *Config, partition int32, start int64, began time.Time) Section {
	s := Section{Partition: partition, Start: start, Began: began, length: c.SectionDuration}
	if c.CrowdedDuration > c.SectionDuration {
		s.crowd = &crowd{length: c.CrowdedDuration, tenants: map[string]bool{}}
	}
	return s
}

// add counts a record.
func (s *Section) add(tenantID string, size int) {
	s.bytes += size
	if s.crowd != nil && !s.isCrowded() {
		s.crowd.tenants[tenantID] = true
		s.crowd.full.Store(len(s.crowd.tenants) > maxTenants)
	}
}

func (s *Section) isCrowded() bool { return s.crowd != nil && s.crowd.full.Load() }

// duration returns how long the section may last, by the records that were read.
func (s *Section) duration() time.Duration {
	if s.isCrowded() {
		return s.crowd.length
	}
	return s.length
}

// DueAt returns when the section can be read to its end. A section that begins far in the future has a timestamp from a wrong
// clock and is due at once. The time moves on if further records make the section crowded.
func (s Section) DueAt(now time.Time) time.Time {
	if s.Began.Sub(now) > s.length {
		return now
	}
	return s.Began.Add(s.duration())
}

// endsBefore reports whether a record with this timestamp and size begins the next section. The rule depends only on the
// records since s.Start. Timestamps of several producers are not in order, and one may come from a wrong clock.
func (s *Section) endsBefore(timestamp time.Time, size int) bool {
	return s.elapsed(timestamp) >= s.duration() || s.bytes+size > SectionBytes
}

// elapsed returns the distance between a time and the section's first record.
func (s *Section) elapsed(t time.Time) time.Duration { return t.Sub(s.Began).Abs() }

// BlockID returns the ID of the block with the section's spans of a tenant: a UUID of version 7 whose random part is
// derived from partition and offset. It is final once all records of the section were read.
//
// A crowded section has other IDs, because a process with another setting ends it elsewhere.
// With equal IDs, a live-store would leave out spans that the block does not have.
func (s Section) BlockID(tenantID string) string { return s.blockID(tenantID, "") }

// PartID returns the ID of a block with only the records from one offset to the one before another. Such a block must
// not replace, or hide, a block with the whole section.
func (s Section) PartID(tenantID string, from, to int64) string {
	return s.blockID(tenantID, fmt.Sprintf("part %d %d", from, to))
}

// Distinct returns the section with block IDs that no other reader has.
func (s Section) Distinct() Section {
	s.truncations = -1 - rand.IntN(math.MaxInt32)
	return s
}

func (s Section) blockID(tenantID, variant string) string {
	if s.truncations != 0 {
		variant += fmt.Sprint(" truncations ", s.truncations)
	}
	name := binary.BigEndian.AppendUint32(append([]byte("ringctl span log\x00"), tenantID...), uint32(s.Partition))
	if s.isCrowded() {
		name = binary.BigEndian.AppendUint64(name, uint64(s.crowd.length))
	}
	sum := sha256.Sum256(append(binary.BigEndian.AppendUint64(name, uint64(s.Start)), variant...))
	var id uuid.UUID
	copy(id[6:], sum[:])
	var millis [8]byte
	binary.BigEndian.PutUint64(millis[:], uint64(s.Began.UnixMilli()))
	copy(id[:6], millis[2:])
	id[6] = id[6]&0x0f | 0x70
	id[8] = id[8]&0x3f | 0x80
	return id.String()
}
