package wire

import (
	"encoding/binary"
	"fmt"
)

// Role is a node's role in zone-aware routing.
type Role uint8

// The roles of zone-aware routing. A node without metadata is a member.
const (
	RoleMember Role = 1
	RoleBridge Role = 2
)

// String returns "member", "bridge" or "unknown(n)".
func (r Role) String() string {
	switch r {
	case RoleMember:
		return "member"
	case RoleBridge:
		return "bridge"
	}
	return fmt.Sprintf("unknown(%d)", uint8(r))
}

// Meta is the metadata that a node publishes through memberlist.
type Meta struct {
	Role Role
	Zone string // "" for none
	// Instance is the ID of the node in the rings, HTTPPort the port of its API. Only tempod publishes them, in place
	// of role and zone. A node with an instance accepts calls, see [ConnCall].
	Instance string `json:",omitempty"`
	HTTPPort uint16 `json:",omitempty"`
	// Storage marks the bucket of a node with an instance, "" if it is unknown.
	Storage string `json:"-"`
}

const (
	metaVersion = 1
	maxMetaZone = 16 // bytes
	// metaTempod starts the metadata of tempod: HTTP port, length of the instance ID, instance ID, and the mark of
	// the storage. dskit takes it for an unknown version.
	metaTempod      = 0xd1
	maxMetaInstance = 255 // bytes
)

// ParseMeta reads the metadata of a node: version byte 1, role byte, length of the zone, zone. Empty metadata and
// other versions mean a member without a zone, as they do to other nodes. A truncated zone is left out; the role
// still counts.
func ParseMeta(b []byte) Meta {
	none := Meta{Role: RoleMember}
	if len(b) > 4 && b[0] == metaTempod && b[3] > 0 && len(b) >= 4+int(b[3]) {
		instance, rest := b[4:4+int(b[3])], b[4+int(b[3]):]
		m := Meta{Role: RoleMember, HTTPPort: binary.BigEndian.Uint16(b[1:]), Instance: string(instance)}
		if len(rest) > 0 && len(rest) > int(rest[0]) {
			m.Storage = string(rest[1 : 1+int(rest[0])])
		}
		return m
	}
	if len(b) < 3 || b[0] != metaVersion {
		return none
	}
	m := Meta{Role: Role(b[1])}
	if n := int(b[2]); len(b) >= 3+n {
		m.Zone = string(b[3 : 3+n])
	}
	return m
}

// AppendMeta appends the metadata bytes of m to b. Zones longer than 16 bytes cannot be written.
func AppendMeta(b []byte, m Meta) ([]byte, error) {
	if len(m.Instance) > maxMetaInstance {
		return nil, fmt.Errorf("node metadata: instance ID %q is longer than %d bytes", m.Instance, maxMetaInstance)
	}
	if len(m.Storage) > maxMetaInstance {
		return nil, fmt.Errorf("node metadata: mark %q is longer than %d bytes", m.Storage, maxMetaInstance)
	}
	if m.Instance != "" {
		b = binary.BigEndian.AppendUint16(append(b, metaTempod), m.HTTPPort)
		b = append(append(b, byte(len(m.Instance))), m.Instance...)
		if m.Storage != "" {
			b = append(append(b, byte(len(m.Storage))), m.Storage...)
		}
		return b, nil
	}
	if len(m.Zone) > maxMetaZone {
		return nil, fmt.Errorf("node metadata: zone %q is longer than %d bytes", m.Zone, maxMetaZone)
	}
	b = append(b, metaVersion, byte(m.Role), byte(len(m.Zone)))
	return append(b, m.Zone...), nil
}
