package ring

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
)

// Hash identifies the content of a ring. Equal rings have equal hashes on every
// node.
type Hash [sha256.Size]byte

// String returns the first 12 hex digits.
func (h Hash) String() string { return hex.EncodeToString(h[:6]) }

// Hash returns the hash of the whole ring, including heartbeats, tombstones and
// unknown fields.
func (d *Desc) Hash() Hash {
	b, _ := d.AppendBinary(nil)
	return sha256.Sum256(b)
}

// TopologyHash returns the hash of everything that decides which instance
// receives a key. It ignores heartbeats, the order of tokens, and tombstones,
// which nodes drop at different times.
func (d *Desc) TopologyHash() Hash {
	live := &Desc{Instances: make(map[string]Instance, len(d.Instances)), Unknown: slices.Clip(d.Unknown)}
	for id, i := range d.Instances {
		if i.State == Left {
			continue
		}
		i.Timestamp = 0
		i.Tokens = normalTokens(&i)
		live.Instances[id] = i
	}
	return live.Hash()
}
