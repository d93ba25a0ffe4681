package diskspace

import "math"

// Amount is space on a file system.
type Amount struct{ Bytes, Inodes int64 }

// Plus returns the sum of two amounts.
func (a Amount) Plus(b Amount) Amount { return Amount{a.Bytes + b.Bytes, a.Inodes + b.Inodes} }

// Minus returns the difference of two amounts.
func (a Amount) Minus(b Amount) Amount { return Amount{a.Bytes - b.Bytes, a.Inodes - b.Inodes} }

// Any reports whether the amount has bytes or inodes.
func (a Amount) Any() bool { return a.Bytes > 0 || a.Inodes > 0 }

func (a Amount) percent(p float64) Amount {
	return Amount{int64(float64(a.Bytes) * p / 100), int64(float64(a.Inodes) * p / 100)}
}

const (
	// reservePercent of a disk is its reserve, up to the two maxima.
	reservePercent   = 5
	maxReserveBytes  = 1 << 30
	maxReserveInodes = 10_000
	// blockPercent bounds a block. Writing it again without some traces takes twice its size, which fits the reserve.
	blockPercent = 2
	// marginPercent lies between the floor and the target. It is the room for merges, and for the blocks that wait
	// until every reader has noticed that they have left the index.
	marginPercent = 5
)

// Usage is one measurement of a file system. The zero value stands for an unknown one.
type Usage struct {
	// Size leaves out what only root may use. It has no inodes if the file system has no fixed number of them.
	Size, Free Amount
	// KeepPercent is the share that retention keeps free; 0 for none.
	KeepPercent float64

	wanted int64 // see [Disk.Want]
}

// Reserve returns the space that only upkeep may use.
func (u Usage) Reserve() Amount {
	r := u.Size.percent(reservePercent)
	return Amount{min(r.Bytes, maxReserveBytes), min(r.Inodes, maxReserveInodes)}
}

// floor is well above the reserve, so that space is freed before spans are refused.
func (u Usage) floor() Amount {
	reserve, keep := u.Reserve(), u.Size.percent(u.KeepPercent)
	return Amount{max(2*reserve.Bytes+u.wanted, keep.Bytes), max(2*reserve.Inodes, keep.Inodes)}
}

// BelowFloor returns what the free space lacks to the floor. It is negative if there is more.
func (u Usage) BelowFloor() Amount { return u.floor().Minus(u.Free) }

// BelowTarget returns what the free space lacks to the target, which is the floor without retention by free space.
func (u Usage) BelowTarget() Amount {
	if u.KeepPercent == 0 {
		return u.BelowFloor()
	}
	return u.BelowFloor().Plus(u.Size.percent(marginPercent))
}

// Fits reports whether some more bytes leave the reserve free.
func (u Usage) Fits(bytes int64) bool {
	return u.Size.Bytes == 0 || !u.Reserve().Plus(Amount{Bytes: bytes}).Minus(u.Free).Any()
}

// Spare returns the bytes that merges and caches may take. It is negative if they should give some back.
func (u Usage) Spare() int64 {
	lack := u.BelowFloor()
	switch {
	case u.Size.Bytes == 0:
		return math.MaxInt64 / 2 // callers add what they have
	case lack.Inodes > 0:
		return min(-lack.Bytes, 0)
	}
	return -lack.Bytes
}

// MaxBlock returns the size that a block on this disk should not exceed.
func (u Usage) MaxBlock() int64 {
	if u.Size.Bytes == 0 {
		return math.MaxInt64 / 8 // callers multiply it
	}
	return max(u.Size.percent(blockPercent).Bytes, 1)
}

// usable returns the share of the disk that is free beyond the reserve, in bytes or inodes, whichever is less.
func (u Usage) usable() float64 {
	left := u.Free.Minus(u.Reserve())
	share := float64(left.Bytes) / float64(u.Size.Bytes)
	if u.Size.Inodes > 0 {
		return min(share, float64(left.Inodes)/float64(u.Size.Inodes))
	}
	return share
}
