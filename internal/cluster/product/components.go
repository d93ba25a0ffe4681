package product

// Requests is a set of the kinds of requests that clients send.
type Requests uint8

// The kinds of requests.
const (
	Writes Requests = 1 << iota
	Queries
)

// Component describes a part of a product that requests pass. Any one of its processes is enough for them. In a cluster
// in which it has a ring, that ring counts instead.
type Component struct {
	// Name is its target.
	Name   string
	Serves Requests
	// Gossips is true if each of its processes is a gossip node, so that it is missing if no node runs it.
	Gossips bool
	// Optional is true if clusters can do without it.
	Optional bool
	// Address is the setting with its gRPC address, by which other processes call it.
	Address string
	// Waits is a part of the text with which /ready gives 503 while it lacks another component.
	Waits string
	// Source cites the files of the product.
	Source string
}

// Requests returns the requests that pass the instances of a ring. Instances that store writes also serve the queries
// about them, unless any instance may take any write.
func (r *Ring) Requests() Requests {
	switch {
	case !r.TakesWrites:
		return r.Serves
	case r.Kind == AnyInstance:
		return Writes
	}
	return Writes | Queries
}
