// Package rendezvous assigns keys to servers that have no tokens, by rendezvous hashing.
package rendezvous

import "github.com/cespare/xxhash/v2"

// Owner returns the server of a key, whatever the order of the servers. A key changes its owner
// only if that server leaves or a new one takes the key.
func Owner(servers []string, key string) (owner string) {
	var d xxhash.Digest
	seed, highest := xxhash.Sum64String(key), uint64(0)
	for _, server := range servers {
		d.ResetWithSeed(seed)
		_, _ = d.WriteString(server) // cannot fail
		if score := d.Sum64(); score >= highest {
			owner, highest = server, score
		}
	}
	return owner
}
