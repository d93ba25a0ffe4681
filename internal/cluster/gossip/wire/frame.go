package wire

import (
	"crypto/md5"
	"crypto/subtle"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
)

// Packet is one packet of the TCP transport.
type Packet struct {
	From    string // the sender's advertised "ip:port"; "" while unknown
	Payload []byte
}

// AppendFrame appends the bytes of one packet connection: type byte, address, payload and the MD5 sum of the payload.
// It truncates addresses to 255 bytes.
func AppendFrame(b []byte, p Packet) []byte {
	from := p.From[:min(len(p.From), 255)]
	b = append(append(b, ConnPacket, byte(len(from))), from...)
	b = append(b, p.Payload...)
	sum := md5.Sum(p.Payload)
	return append(b, sum[:]...)
}

// ParseFrame reads a packet connection after its type byte and verifies the checksum. Payload aliases b.
func ParseFrame(b []byte) (Packet, error) {
	if len(b) < 1 || len(b) < 1+int(b[0])+md5.Size {
		return Packet{}, fmt.Errorf("packet of %d bytes is truncated", len(b))
	}
	n := 1 + int(b[0])
	end := len(b) - md5.Size
	p := Packet{From: string(b[1:n]), Payload: b[n:end]}
	sum := md5.Sum(p.Payload)
	if subtle.ConstantTimeCompare(sum[:], b[end:]) != 1 {
		return Packet{}, fmt.Errorf("packet from %s: checksum does not match", p.From)
	}
	return p, nil
}

// maxCompound is the largest number of parts in a compound message: its count is a single byte.
const maxCompound = 255

// splitCompound corrects a message written by memberlist. When memberlist adds gossip to a ping, it writes the number
// of parts as one byte without a check: receivers would misread a message of more than 255 parts. splitCompound
// divides it into several correct messages and returns any other message unchanged.
func splitCompound(msg []byte) [][]byte {
	if len(msg) < 2 || msg[0] != msgCompound {
		return [][]byte{msg}
	}
	for n := int(msg[1]); 2+2*n <= len(msg); n += 256 {
		parts, ok := compoundParts(msg, n)
		if !ok {
			continue
		}
		if n <= maxCompound {
			return [][]byte{msg}
		}
		var out [][]byte
		for ; len(parts) > 0; parts = parts[min(maxCompound, len(parts)):] {
			out = append(out, compound(parts[:min(maxCompound, len(parts))]))
		}
		return out
	}
	return [][]byte{msg}
}

// compoundParts splits a compound message into n parts; ok reports whether the lengths match.
func compoundParts(msg []byte, n int) (parts [][]byte, ok bool) {
	at, sum := 2+2*n, 0
	for i := range n {
		sum += int(binary.BigEndian.Uint16(msg[2+2*i:]))
	}
	if at+sum != len(msg) {
		return nil, false
	}
	parts = make([][]byte, 0, n)
	for i := range n {
		size := int(binary.BigEndian.Uint16(msg[2+2*i:]))
		parts = append(parts, msg[at:at+size])
		at += size
	}
	return parts, true
}

func compound(parts [][]byte) []byte {
	out := []byte{msgCompound, byte(len(parts))}
	for _, p := range parts {
		out = binary.BigEndian.AppendUint16(out, uint16(len(p)))
	}
	for _, p := range parts {
		out = append(out, p...)
	}
	return out
}

// UserPartOverhead is the bytes that [UserPacket] adds to each message.
const UserPartOverhead = 3

// UserPacket returns a packet of memberlist with at most 255 user messages, each of less than 64 KiB.
func UserPacket(msgs [][]byte) []byte {
	parts := make([][]byte, len(msgs))
	for i, msg := range msgs {
		parts[i] = append([]byte{MsgUser}, msg...)
	}
	return compound(parts)
}

// Outgoing converts a packet of memberlist into the payloads to send: correct compound messages, compressed where
// that is enabled and saves space, with a checksum if the packet had one, and labelled.
func Outgoing(b []byte, label, algorithm string) [][]byte {
	checksum := len(b) >= 5 && b[0] == msgHasCRC
	if checksum {
		b = b[5:]
	}
	msgs := splitCompound(b)
	for i, msg := range msgs {
		if algorithm != "" {
			msg = Compress(algorithm, msg)
		}
		out := AppendLabel(make([]byte, 0, len(msg)+2+len(label)+5), label)
		if checksum {
			out = binary.BigEndian.AppendUint32(append(out, msgHasCRC), crc32.ChecksumIEEE(msg))
		}
		msgs[i] = append(out, msg...)
	}
	return msgs
}

// ErrLabelTooLong reports a cluster label that does not fit its length byte.
var ErrLabelTooLong = errors.New("cluster label is longer than 255 bytes")
