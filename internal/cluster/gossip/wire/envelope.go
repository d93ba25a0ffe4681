package wire

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
)

// ErrLabel reports a message of another cluster.
var ErrLabel = errors.New("label of another cluster")

// Envelope removes the outer layers of received messages, which memberlist does not see: labels, of which several may
// be accepted during a change, checksums, and compression, which memberlist supports only in part.
type Envelope struct {
	Labels   []string // accepted labels; "" accepts messages without one
	AnyLabel bool
	Limit    int // decompressed bytes of one message
	// Reserve, if set, is called before n further bytes of a message are decompressed. An error refuses the message.
	Reserve func(n int) error
}

// ReadRequest reads the request on an accepted stream completely. Its receiver can then allocate the sizes announced in
// it, because the data is there.
func (s Envelope) ReadRequest(r io.Reader) ([]byte, error) {
	r, err := s.OpenStream(r, true)
	if err != nil {
		return nil, err
	}
	var msg bytes.Buffer
	if err := skipMessage(io.TeeReader(r, &msg), s.Limit); err != nil {
		return nil, err
	}
	return msg.Bytes(), nil
}

func (s Envelope) accepts(label string) error {
	if s.AnyLabel || slices.Contains(s.Labels, label) {
		return nil
	}
	return fmt.Errorf("%w: %q, want one of %q", ErrLabel, label, s.Labels)
}

// OpenPacket returns the plain message of a packet.
func (s Envelope) OpenPacket(b []byte) ([]byte, error) {
	label := ""
	if len(b) > 0 && b[0] == msgLabel {
		if len(b) < 2 || b[1] == 0 || len(b) < 2+int(b[1]) {
			return nil, errors.New("broken label header")
		}
		n := 2 + int(b[1])
		label, b = string(b[2:n]), b[n:]
	}
	if err := s.accepts(label); err != nil {
		return nil, err
	}
	if len(b) >= 5 && b[0] == msgHasCRC {
		if want, got := binary.BigEndian.Uint32(b[1:5]), crc32.ChecksumIEEE(b[5:]); want != got {
			return nil, fmt.Errorf("checksum %08x, want %08x", got, want)
		}
		b = b[5:]
	}
	if len(b) > 0 && b[0] == msgCompress {
		return readCompressed(bytes.NewReader(b[1:]), s.Limit, s.Reserve)
	}
	if len(b) == 0 {
		return nil, errors.New("empty packet")
	}
	return b, nil
}

// OpenStream returns a reader of the plain messages of a stream. The returned reader replaces r. wantLabel is false
// for responses, which have no label.
func (s Envelope) OpenStream(r io.Reader, wantLabel bool) (io.Reader, error) {
	br := bufio.NewReader(r)
	first, err := br.ReadByte()
	if err != nil {
		return nil, err
	}
	if wantLabel {
		label := ""
		if first == msgLabel {
			if label, err = readLabel(br); err == nil {
				first, err = br.ReadByte()
			}
			if err != nil {
				return nil, err
			}
		}
		if err := s.accepts(label); err != nil {
			return nil, err
		}
	}
	if first == msgCompress {
		msg, err := readCompressed(br, s.Limit, s.Reserve)
		if err != nil {
			return nil, err
		}
		return bytes.NewReader(msg), nil
	}
	return br, br.UnreadByte()
}

func readLabel(br *bufio.Reader) (string, error) {
	n, err := br.ReadByte()
	if err != nil {
		return "", noEOF(err)
	}
	if n == 0 {
		return "", errors.New("broken label header")
	}
	b := make([]byte, n)
	_, err = io.ReadFull(br, b)
	return string(b), noEOF(err)
}
