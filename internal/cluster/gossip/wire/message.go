package wire

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"

	"github.com/ringctl/ringctl/internal/support/naming"
)

// The memberlist message types in the streams of a gossip.Dialer.
const (
	MsgAck      = 2
	MsgPushPull = 6
	MsgUser     = 8
	MsgError    = 13
)

const (
	msgPing     = 0
	msgDead     = 5
	msgCompound = 7
	msgCompress = 9
	msgHasCRC   = 12
	msgLabel    = 0xf4
)

// The first byte of a connection of the TCP transport.
const (
	ConnPacket = 1
	ConnStream = 2
	// ConnCall is an addition of tempod: the label and one JSON request follow, and the node sends one JSON response.
	ConnCall = 0xd1
)

// MaxLabel is the longest cluster label, in bytes.
const MaxLabel = 255

// MaxState is memberlist's own limit on the bytes of a user state or message.
const MaxState = 20 << 20

const (
	maxNodes     = 1 << 20 // memberlist's own limit on the nodes of one push/pull
	maxNodeBytes = 4 << 10 // one node: a name, an address, 512 bytes of metadata
	maxHeader    = 1 << 10 // a push/pull or user message header
)

// NodeState is the state of a node in the view of another one.
type NodeState uint8

// The states of a node.
const (
	NodeAlive NodeState = iota
	NodeSuspect
	NodeDead
	NodeLeft
)

// String returns alive, suspect, dead, left or unknown(n).
func (s NodeState) String() string {
	if names := [...]string{"alive", "suspect", "dead", "left"}; int(s) < len(names) {
		return names[s]
	}
	return fmt.Sprintf("unknown(%d)", uint8(s))
}

// Node is a node of the gossip cluster.
type Node struct {
	Name        string
	Addr        string // advertised "ip:port"
	State       NodeState
	Incarnation uint32
	Meta        Meta
	// Minimum, maximum and current versions of the protocol and the delegate.
	PMin, PMax, PCur, DMin, DMax, DCur uint8
}

// AppendPull appends a push/pull message without nodes and user state. It requests the view of a node and changes
// nothing there.
func AppendPull(b []byte) []byte {
	b = appendMapHeader(append(b, MsgPushPull), 3)
	b = appendInt(appendRaw(b, "Nodes"), 0)
	b = appendInt(appendRaw(b, "UserStateLen"), 0)
	return appendBool(appendRaw(b, "Join"), false)
}

// AppendPullAs is [AppendPull] with the metadata of a sender, by which the receiver can refuse it. The sender appears
// as a node that has left, which memberlist ignores unless it knows the name. Its versions must suit the receiver.
func AppendPullAs(b []byte, sender Node) ([]byte, error) {
	meta, err := AppendMeta(nil, sender.Meta)
	if err != nil {
		return nil, err
	}
	b = appendMapHeader(append(b, MsgPushPull), 3)
	b = appendInt(appendRaw(b, "Nodes"), 1)
	b = appendInt(appendRaw(b, "UserStateLen"), 0)
	b = appendBool(appendRaw(b, "Join"), false)

	versions := []byte{sender.PMin, sender.PMax, sender.PCur, sender.DMin, sender.DMax, sender.DCur}
	b = appendMapHeader(b, 4)
	b = appendRaw(appendRaw(b, "Name"), sender.Name)
	b = appendRaw(appendRaw(b, "Meta"), string(meta))
	b = appendInt(appendRaw(b, "State"), int(NodeLeft))
	return appendRaw(appendRaw(b, "Vsn"), string(versions)), nil
}

// AppendUser appends a user message in the form used on streams.
func AppendUser(b, msg []byte) []byte {
	b = appendMapHeader(append(b, MsgUser), 1)
	b = appendInt(appendRaw(b, "UserMsgLen"), len(msg))
	return append(b, msg...)
}

// AppendPing appends a ping that requests a response to the given address.
func AppendPing(b []byte, seq uint32, node string, ip net.IP, port int, from string) []byte {
	b = appendMapHeader(append(b, msgPing), 5)
	b = appendInt(appendRaw(b, "SeqNo"), int(seq))
	b = appendRaw(appendRaw(b, "Node"), node)
	b = appendRaw(appendRaw(b, "SourceAddr"), string(ip))
	b = appendInt(appendRaw(b, "SourcePort"), port)
	return appendRaw(appendRaw(b, "SourceNode"), from)
}

// FirstIncarnation is the incarnation of a node that was never suspected.
const FirstIncarnation = 1

// AppendDead appends the message with which a node announces that it left.
func AppendDead(b []byte, incarnation int, name string) []byte {
	b = appendMapHeader(append(b, msgDead), 3)
	b = appendInt(appendRaw(b, "Incarnation"), incarnation)
	b = appendRaw(appendRaw(b, "Node"), name)
	return appendRaw(appendRaw(b, "From"), name)
}

// AppendLabel appends the header of a cluster label of at most MaxLabel bytes, nothing for an empty label.
func AppendLabel(b []byte, label string) []byte {
	if label == "" {
		return b
	}
	return append(append(b, msgLabel, byte(len(label))), label...)
}

// ReadPushPull reads a push/pull message after its type byte, its state into memory if that is large enough.
func ReadPushPull(r io.Reader, maxState int, memory []byte) (nodes []Node, state []byte, err error) {
	var count, size int
	err = (&mpReader{r: r, left: maxHeader}).fields(func(name string, v any) {
		switch name {
		case "Nodes":
			count = mpInt(v)
		case "UserStateLen":
			size = mpInt(v)
		}
	})
	if err != nil {
		return nil, nil, fmt.Errorf("push/pull header: %w", err)
	}
	if count < 0 || count > maxNodes {
		return nil, nil, fmt.Errorf("push/pull: %d nodes announced, at most %d allowed", count, maxNodes)
	}
	if size < 0 || size > maxState {
		return nil, nil, fmt.Errorf("push/pull: %d bytes of state announced, at most %d allowed", size, maxState)
	}
	nodes = make([]Node, 0, min(count, 1024))
	for i := range count {
		n, err := readNode(r)
		if err != nil {
			return nodes, nil, fmt.Errorf("push/pull: node %d of %d: %w", i, count, err)
		}
		nodes = append(nodes, n)
	}
	body := &mpReader{r: r, left: size}
	state, err = body.takeInto(memory, size)
	if err != nil {
		return nodes, nil, fmt.Errorf("push/pull: %d bytes of state: %w", size, err)
	}
	return nodes, state, nil
}

// ExchangedNodes returns the nodes in a request that [Envelope.ReadRequest] has read. It returns none if the request is
// no push/pull, and stops at damage, which memberlist refuses too.
func ExchangedNodes(request []byte) (nodes []Node) {
	if len(request) == 0 || request[0] != MsgPushPull {
		return nil
	}
	r, count := bytes.NewReader(request[1:]), 0
	err := (&mpReader{r: r, left: maxHeader}).fields(func(name string, v any) {
		if name == "Nodes" {
			count = mpInt(v)
		}
	})
	for err == nil && len(nodes) < count {
		var n Node
		if n, err = readNode(r); err == nil {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

func readNode(r io.Reader) (Node, error) {
	var n Node
	var addr []byte
	var port int
	err := (&mpReader{r: r, left: maxNodeBytes}).fields(func(name string, v any) {
		switch name {
		case "Name":
			n.Name = string(mpBytes(v))
		case "Addr":
			addr = mpBytes(v)
		case "Port":
			port = mpInt(v)
		case "Meta":
			n.Meta = ParseMeta(mpBytes(v))
		case "Incarnation":
			n.Incarnation = uint32(mpInt(v))
		case "State":
			n.State = NodeState(mpInt(v))
		case "Vsn":
			if v := mpBytes(v); len(v) >= 6 {
				n.PMin, n.PMax, n.PCur, n.DMin, n.DMax, n.DCur = v[0], v[1], v[2], v[3], v[4], v[5]
			}
		}
	})
	if n.Meta.Role == 0 {
		n.Meta = ParseMeta(nil)
	}
	n.Addr = HostPort(addr, port)
	return n, err
}

// skipMessage reads one message of a stream, with at most limit bytes of data after its header.
func skipMessage(r io.Reader, limit int) error {
	kind := make([]byte, 1)
	if _, err := io.ReadFull(r, kind); err != nil {
		return err
	}
	var nodes, size int
	err := (&mpReader{r: r, left: maxHeader}).fields(func(name string, v any) {
		switch name {
		case "Nodes":
			nodes = mpInt(v)
		case "UserStateLen", "UserMsgLen":
			size = mpInt(v)
		}
	})
	if err != nil {
		return fmt.Errorf("message of type %d: %w", kind[0], err)
	}
	if nodes < 0 || nodes > maxNodes || size < 0 || size > limit {
		return fmt.Errorf("message of type %d announces %d nodes and %d bytes", kind[0], nodes, size)
	}
	for range nodes {
		if _, err := readNode(r); err != nil {
			return fmt.Errorf("node of a message: %w", err)
		}
	}
	_, err = io.CopyN(io.Discard, r, int64(size))
	return noEOF(err)
}

// HostPort returns the "ip:port" of a node's raw address bytes, with a 16-byte IPv4 address as IPv4.
func HostPort(ip net.IP, port int) string {
	a, ok := netip.AddrFromSlice(ip)
	if !ok {
		return fmt.Sprintf("?:%d", port)
	}
	return netip.AddrPortFrom(a.Unmap(), uint16(port)).String()
}

// ReadError reads the text of an error response after its type byte.
func ReadError(r io.Reader) error {
	text := "no reason given"
	err := (&mpReader{r: r, left: 64 << 10}).fields(func(name string, v any) {
		if name == "Error" {
			text = string(mpBytes(v))
		}
	})
	if err != nil {
		return fmt.Errorf("error response: %w", err)
	}
	return errors.New(naming.Printable(text))
}
