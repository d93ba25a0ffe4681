package ring

import (
	"bytes"
	"maps"
)

// DecodeChanges is [DecodeValueLike] without the entries that [Merge] into known would ignore. Most gossip messages
// repeat known changes. known must not be nil.
func DecodeChanges(b []byte, known *Desc) (*Desc, error) {
	d, err := DecodeValueLike(b, known)
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(d.Instances, func(id string, in Instance) bool {
		current := known.Instances[id]
		newer, deletes := in.supersedes(&current)
		return !newer && !deletes
	})
	return d, nil
}

// MergeHeartbeats is [Merge] for changes that consist of heartbeats: it applies
// them and returns true. If in contains any other change, it applies nothing
// and returns false. It is fast if both rings share their token lists, see
// [DecodeChanges].
func MergeHeartbeats(cur, in *Desc) bool {
	for id, i := range in.Instances {
		known, ok := cur.Instances[id]
		if !ok || i.Timestamp <= known.Timestamp || !equalExceptHeartbeat(&known, &i) || !sameTokens(normalTokens(&i), i.Tokens) {
			return false
		}
	}
	maps.Copy(cur.Instances, in.Instances)
	return true
}

// EqualExceptHeartbeats reports whether two rings differ in heartbeats at most.
// It is fast if they share their token lists, see [DecodeValueLike].
func EqualExceptHeartbeats(a, b *Desc) bool {
	if len(a.Instances) != len(b.Instances) || !bytes.Equal(a.Unknown, b.Unknown) {
		return false
	}
	for id, x := range a.Instances {
		if y, ok := b.Instances[id]; !ok || !equalExceptHeartbeat(&x, &y) {
			return false
		}
	}
	return true
}

func equalExceptHeartbeat(x, y *Instance) bool {
	return x.ID == y.ID && x.Addr == y.Addr && x.State == y.State && x.Zone == y.Zone &&
		x.RegisteredTimestamp == y.RegisteredTimestamp && x.ReadOnly == y.ReadOnly &&
		x.ReadOnlyUpdatedTimestamp == y.ReadOnlyUpdatedTimestamp && sameTokens(x.Tokens, y.Tokens) &&
		bytes.Equal(x.Unknown, y.Unknown) && maps.Equal(x.Versions, y.Versions)
}
