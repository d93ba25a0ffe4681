package gossip

import "github.com/ringctl/ringctl/internal/cluster/gossip/wire"

// The types of package wire that callers of this package need.
type (
	// Pair is a key and its encoded value.
	Pair = wire.Pair
	// Node is a node of the gossip cluster.
	Node = wire.Node
	// NodeState is the state of a node in the view of another one.
	NodeState = wire.NodeState
	// Meta is the metadata that a node publishes.
	Meta = wire.Meta
	// Role is a node's role in zone-aware routing.
	Role = wire.Role
)

// The states of a node and the roles of zone-aware routing.
const (
	NodeAlive   = wire.NodeAlive
	NodeSuspect = wire.NodeSuspect
	NodeDead    = wire.NodeDead
	NodeLeft    = wire.NodeLeft

	RoleMember = wire.RoleMember
	RoleBridge = wire.RoleBridge
)

// The compression algorithms of Config.CompressionAlgorithm.
const (
	CompressionLZW    = wire.CompressionLZW
	CompressionSnappy = wire.CompressionSnappy
)

// ParseMeta reads the metadata bytes of a node.
func ParseMeta(b []byte) Meta { return wire.ParseMeta(b) }

// AppendMeta appends the metadata bytes of m to b.
func AppendMeta(b []byte, m Meta) ([]byte, error) { return wire.AppendMeta(b, m) }
