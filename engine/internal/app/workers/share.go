// Package workers lets a backend worker cooperate with the others: it divides the jobs by the ring, and watches who
// else works on the bucket.
package workers

import (
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/rings"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
)

// Share has the jobs that the ring of backend workers gives to an instance.
type Share struct{ Instance *membership.Instance }

// Owns reports whether this process runs a job.
func (s Share) Owns(hash uint32) bool {
	return rings.TaskOwner(s.Instance.Ring(), hash, time.Now()) == s.Instance.ID()
}
