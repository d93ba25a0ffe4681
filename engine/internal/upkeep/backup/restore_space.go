package backup

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/upkeep/elsewhere"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// Disk is the file system of a local bucket.
type Disk interface {
	// Room returns the space that a restore may take, so that tempod has enough left to work. It may be negative.
	Room() Space
	// IsFull reports whether a write has failed for lack of space.
	IsFull(error) bool
}

// Space is an amount of a disk.
type Space struct{ Bytes, Files int64 }

// Unlimited is the room of object storage. Sizes can be added to it without an overflow.
var Unlimited = Space{math.MaxInt64 / 2, math.MaxInt64 / 2}

// addFile counts a file or a directory, which takes whole pages.
func (s *Space) addFile(bytes int64) {
	const page = 4096
	s.Bytes += (bytes + page - 1) / page * page
	s.Files++
}

// take subtracts an amount, if there is that much.
func (s *Space) take(need Space) bool {
	if need.Bytes > s.Bytes || need.Files > s.Files {
		return false
	}
	s.Bytes -= need.Bytes
	s.Files -= need.Files
	return true
}

func (e *entry) space() (s Space) {
	s.addFile(1) // its directory
	for _, o := range e.Objects {
		s.addFile(o.Bytes)
	}
	return s
}

// spaceOf estimates the size of some spans of a block.
func spaceOf(rest *elsewhere.Result, of *entry) Space {
	s := of.space()
	if rest.Some && of.Spans > 0 {
		s.Bytes = int64(float64(s.Bytes) * float64(rest.Lacking) / float64(of.Spans))
	}
	return s
}

// The reasons for which a restore leaves out sound blocks. Scripts read them.
const (
	ForSpace     Reason = "space"
	ForRetention Reason = "retention"
)

// LeftOut describes blocks that a restore has not copied.
type LeftOut struct {
	Reason  Reason    `json:"reason"`
	Tenants []string  `json:"tenants"`
	Blocks  int       `json:"blocks"`
	Bytes   int64     `json:"bytes"`
	Until   time.Time `json:"until"` // the end of their last span
}

func leftOut(why Reason, blocks []*entry) LeftOut {
	l := LeftOut{Reason: why, Tenants: (&Manifest{Blocks: blocks}).tenants(), Blocks: len(blocks)}
	l.Until = slices.MaxFunc(blocks, func(a, b *entry) int { return a.End.Compare(b.End) }).End.UTC()
	for _, e := range blocks {
		l.Bytes += e.bytes()
	}
	return l
}

func (r *restore) isFull(err error) bool { return err != nil && r.Disk != nil && r.Disk.IsFull(err) }

// measure finds the room for blocks before anything is written. What an interrupted restore has stored counts as room,
// because this one keeps it or removes it.
func (r *restore) measure(context.Context) error {
	r.room = Unlimited
	if r.Disk == nil {
		return nil
	}
	var state, stored Space
	for _, f := range r.m.State {
		if !r.has.has(f.Name) {
			state.addFile(f.Bytes)
		}
	}
	if !r.Merge {
		stored = r.stored()
	}
	free := r.Disk.Room()
	r.room = Space{free.Bytes + stored.Bytes - state.Bytes, free.Files + stored.Files - state.Files}
	if r.Merge { // only the comparison tells what is needed
		return nil
	}
	fitting, rest := r.newestThatFit()
	if len(rest) == 0 {
		return nil
	}
	need := fmt.Sprintf(
		"the blocks take %s, and the disk has room for %s after subtracting the space that tempod keeps free",
		Megabytes(leftOut(ForSpace, r.m.Blocks).Bytes), Megabytes(max(r.room.Bytes, 0)))
	if r.room.Files < int64(len(r.m.Blocks))*4 {
		need += fmt.Sprintf(", in %s", humanize.Count(int(max(r.room.Files, 0)), "file"))
	}
	if len(fitting) == 0 && !r.has.has(r.markName()) {
		return fmt.Errorf("not even the newest block fits: %s; free some space, or use a larger disk", need)
	}
	r.warn(fmt.Sprintf("%s; only the newest %d of %d blocks fit", need, len(fitting), len(r.m.Blocks)))
	return nil
}

// stored returns the space that the blocks of the backup take in the destination.
func (r *restore) stored() (s Space) {
	for _, e := range r.m.Blocks {
		if len(r.has.below(e.folder())) > 0 {
			s.addFile(1)
		}
		for _, want := range e.Objects {
			if o, ok := r.has.find(e.folder() + want.Name); ok {
				s.addFile(o.Size)
			}
		}
	}
	return s
}

// newestThatFit cuts the blocks at the first one that does not fit. An older and smaller block may fit too, but it
// would show a part of its period as if that were all.
func (r *restore) newestThatFit() (fitting, rest []*entry) {
	room := r.room
	for i, e := range r.m.Blocks {
		if !room.take(e.space()) {
			return r.m.Blocks[:i], r.m.Blocks[i:]
		}
	}
	return r.m.Blocks, nil
}

func (r *restore) leaveOutForSpace(blocks []*entry) {
	if len(blocks) == 0 {
		return
	}
	l := leftOut(ForSpace, blocks)
	r.result.LeftOut = append(r.result.LeftOut, l)
	r.result.Missing = append(r.result.Missing, fmt.Sprintf("spans up to %s, because the disk has no room for the "+
		"oldest %s (%s); to get them, enlarge the disk and run tempod restore --merge",
		l.Until.Format(time.RFC3339), humanize.Count(l.Blocks, "block"), Megabytes(l.Bytes)))
}

// Megabytes formats a size as all messages of backups do.
func Megabytes(n int64) string { return fmt.Sprintf("%.1f MB", float64(n)/1e6) }
