package catalog

import (
	"cmp"
	"time"
)

// ListCost estimates how long a listing of all blocks takes. It takes the shorter of the last two, because a pause of
// the process or the bucket would otherwise delay the next listing by many times that pause. The zero value is ready.
type ListCost struct{ last, before time.Duration }

// Note adds the duration of a listing.
func (c *ListCost) Note(took time.Duration) { c.last, c.before = took, c.last }

// Usual returns the estimate, or 0 before the first listing.
func (c *ListCost) Usual() time.Duration { return min(c.last, cmp.Or(c.before, c.last)) }
