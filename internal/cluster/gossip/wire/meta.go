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
	// InstanceZone is the zone of a node with an instance, "" if it is unknown. Unlike Zone, it does not change how
	// nodes of dskit route their gossip.
	InstanceZone string `json:"-"`
}

const (
	metaVersion = 1
	maxMetaZone = 16 // bytes
	// metaTempod starts the metadata of tempod: HTTP port, length of the instance ID, instance ID, and then the
	// mark of the storage and the zone, each after its length. dskit takes it for an unknown version.
	metaTempod      = 0xd1
	maxMetaInstance = 255 // bytes
	maxMeta         = 512 // bytes, the limit of memberlist
)

// ParseMeta reads the metadata of a node: version byte 1, role byte, length of the zone, zone. Empty metadata and
// other versions mean a member without a zone, as they do to other nodes. A truncated zone is left out; the role
// still counts.
func ParseMeta(b []byte) Meta {
	none := Meta{Role: RoleMember}
	if len(b) > 4 && b[0] == metaTempod && b[3] > 0 && len(b) >= 4+int(b[3]) {
		instance, rest := b[4:4+int(b[3])], b[4+int(b[3]):]
		m := Meta{Role: RoleMember, HTTPPort: binary.BigEndian.Uint16(b[1:]), Instance: string(instance)}
		m.Storage, rest = cutMetaField(rest)
		m.InstanceZone, _ = cutMetaField(rest)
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

// cutMetaField reads a text after its length. A field that is missing or truncated is empty.
func cutMetaField(b []byte) (field string, rest []byte) {
	if len(b) == 0 || len(b) <= int(b[0]) {
		return "", nil
	}
	end := 1 + int(b[0])
	return string(b[1:end]), b[end:]
}

// AppendMeta appends the metadata bytes of m to b. Zones longer than 16 bytes cannot be written. An InstanceZone that
// does not fit is left out.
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
		const headers = 6 // the version, the port and three lengths
		zone := m.InstanceZone
		if len(zone) > maxMetaInstance || headers+len(m.Instance)+len(m.Storage)+len(zone) > maxMeta {
			zone = ""
		}
		if m.Storage != "" || zone != "" {
			b = append(append(b, byte(len(m.Storage))), m.Storage...)
		}
		if zone != "" {
			b = append(append(b, byte(len(zone))), zone...)
		}
		return b, nil
	}
	if len(m.Zone) > maxMetaZone {
		return nil, fmt.Errorf("node metadata: zone %q is longer than %d bytes", m.Zone, maxMetaZone)
	}
	b = append(b, metaVersion, byte(m.Role), byte(len(m.Zone)))
	return append(b, m.Zone...), nil
}
