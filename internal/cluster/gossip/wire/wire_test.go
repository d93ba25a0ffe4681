package wire

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"net"
	"runtime"
	"strings"
	"testing"
)

func TestCompressionRoundTrip(t *testing.T) {
	msg := bytes.Repeat([]byte("ring ring ring "), 1000)
	for _, algorithm := range []string{CompressionLZW, CompressionSnappy} {
		packed := Compress(algorithm, msg)
		if len(packed) >= len(msg) || packed[0] != msgCompress {
			t.Fatalf("%s: %d bytes of %d, type %d", algorithm, len(packed), len(msg), packed[0])
		}
		got, err := readCompressed(bytes.NewReader(packed[1:]), len(msg), nil)
		if err != nil || !bytes.Equal(got, msg) {
			t.Errorf("%s: %d bytes back, %v", algorithm, len(got), err)
		}
		if _, err := readCompressed(bytes.NewReader(packed[1:]), len(msg)-1, nil); !errors.Is(err, ErrTooLarge) {
			t.Errorf("%s: over the limit: %v", algorithm, err)
		}
		if got := Compress(algorithm, []byte{8, 1}); len(got) != 2 {
			t.Errorf("%s: a message that cannot get smaller became %d bytes", algorithm, len(got))
		}
	}
}

// TestDecompressionBombs checks that an announced size is validated before memory is allocated.
func TestDecompressionBombs(t *testing.T) {
	huge := binary.AppendUvarint(nil, 3<<30)
	if _, err := Decompress(Snappy, huge, 1<<20); !errors.Is(err, ErrTooLarge) {
		t.Errorf("snappy: %v", err)
	}
	zeros := Compress(CompressionLZW, make([]byte, 8<<20))
	if _, err := readCompressed(bytes.NewReader(zeros[1:]), 1<<20, nil); !errors.Is(err, ErrTooLarge) {
		t.Errorf("lzw: %v", err)
	}
	claim := []byte{0x82, 0xa4, 'A', 'l', 'g', 'o', 0x01, 0xa3, 'B', 'u', 'f', 0xdb, 0x7f, 0xff, 0xff, 0xff}
	allocs := testing.AllocsPerRun(10, func() {
		if _, err := readCompressed(bytes.NewReader(claim), 1<<30, nil); err == nil {
			t.Error("a string that never comes was read")
		}
	})
	if allocs > 30 {
		t.Errorf("%v allocations for a claim", allocs)
	}
}

func TestSievePackets(t *testing.T) {
	s := Envelope{Labels: []string{"new", "old"}, Limit: 1 << 20}
	body := append([]byte{MsgUser}, bytes.Repeat([]byte("abc"), 100)...)
	for _, algorithm := range []string{"", CompressionLZW, CompressionSnappy} {
		for _, checksum := range []bool{false, true} {
			for _, label := range []string{"new", "old"} {
				in := body
				if checksum {
					in = binary.BigEndian.AppendUint32([]byte{msgHasCRC}, crc32.ChecksumIEEE(body))
					in = append(in, body...)
				}
				out := Outgoing(in, label, algorithm)
				got, err := s.OpenPacket(out[0])
				if err != nil || !bytes.Equal(got, body) || len(out) != 1 {
					t.Errorf("%q, checksum %v, label %s: %d bytes, %v", algorithm, checksum, label, len(got), err)
				}
			}
		}
	}
	if _, err := s.OpenPacket(body); !errors.Is(err, ErrLabel) {
		t.Errorf("without a label: %v", err)
	}
	if _, err := s.OpenPacket(Outgoing(body, "other", "")[0]); !errors.Is(err, ErrLabel) {
		t.Errorf("with another label: %v", err)
	}
	open := Envelope{AnyLabel: true, Limit: 1 << 20}
	for _, label := range []string{"", "anything"} {
		if _, err := open.OpenPacket(Outgoing(body, label, "")[0]); err != nil {
			t.Errorf("verification disabled, label %q: %v", label, err)
		}
	}
	damaged := append([]byte{msgHasCRC, 1, 2, 3, 4}, body...)
	if _, err := open.OpenPacket(damaged); err == nil {
		t.Error("a packet with a wrong checksum was taken")
	}
}

// TestMendCompound checks messages with more than 255 parts, whose count memberlist truncates to a byte.
func TestMendCompound(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	for _, n := range []int{1, 2, 255, 256, 257, 511, 512, 700} {
		var parts [][]byte
		for i := range n {
			parts = append(parts, append([]byte{MsgUser}, fmt.Sprint(i, strings.Repeat("x", rng.IntN(90)))...))
		}
		broken := compound(parts) // truncates the count, as memberlist does
		var got [][]byte
		for _, m := range splitCompound(broken) {
			ps, ok := compoundParts(m, int(m[1]))
			if !ok {
				t.Fatalf("%d parts: a mended message does not add up", n)
			}
			got = append(got, ps...)
		}
		if len(got) != n {
			t.Fatalf("%d parts: %d came out", n, len(got))
		}
		for i := range got {
			if !bytes.Equal(got[i], parts[i]) {
				t.Fatalf("%d parts: part %d is %q, want %q", n, i, got[i], parts[i])
			}
		}
	}
	for _, odd := range [][]byte{{msgCompound}, {msgCompound, 9, 0}, {MsgUser, 1, 2}, {}} {
		if got := splitCompound(odd); len(got) != 1 || !bytes.Equal(got[0], odd) {
			t.Errorf("%x was changed to %x", odd, got)
		}
	}
}

func TestFrameDropsDamage(t *testing.T) {
	whole := AppendFrame(nil, Packet{From: "10.0.0.1:7946", Payload: []byte("payload")})
	if p, err := ParseFrame(whole[1:]); err != nil || p.From != "10.0.0.1:7946" || string(p.Payload) != "payload" {
		t.Errorf("%+v, %v", p, err)
	}
	for i := 1; i < len(whole); i++ {
		bad := bytes.Clone(whole)
		bad[i] ^= 0x40
		if p, err := ParseFrame(bad[1:]); err == nil && p.From == "10.0.0.1:7946" {
			t.Errorf("a flipped bit in byte %d was not noticed", i)
		}
		if _, err := ParseFrame(whole[1:i]); err == nil {
			t.Errorf("%d of %d bytes were taken", i, len(whole))
		}
	}
}

// TestStreamBody checks that a plain message passes unchanged, and that nothing after the label is lost.
func TestStreamBody(t *testing.T) {
	long := append([]byte{MsgPushPull}, bytes.Repeat([]byte("state "), 50000)...)
	s := Envelope{Labels: []string{"x"}, Limit: 1 << 20}
	for _, algorithm := range []string{"", CompressionLZW, CompressionSnappy} {
		msg := long
		if algorithm != "" {
			msg = Compress(algorithm, long)
		}
		r, err := s.OpenStream(bytes.NewReader(append(AppendLabel(nil, "x"), msg...)), true)
		if err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(r)
		if err != nil || !bytes.Equal(got, long) {
			t.Errorf("%q: %d bytes, %v", algorithm, len(got), err)
		}
	}
	if _, err := s.OpenStream(bytes.NewReader(long), true); !errors.Is(err, ErrLabel) {
		t.Errorf("no label: %v", err)
	}
}

func TestMetaOddities(t *testing.T) {
	for in, want := range map[string]Meta{
		"":                              {Role: RoleMember},
		"\x01\x02":                      {Role: RoleMember},
		"\x01\x02\x01":                  {Role: RoleBridge},
		"\x01\x02\x00":                  {Role: RoleBridge},
		"\x01\x01\x11aaaaaaaaaaaaaaaaa": {Role: RoleMember, Zone: strings.Repeat("a", 17)},
	} {
		if got := ParseMeta([]byte(in)); got != want {
			t.Errorf("%q: %+v, want %+v", in, got, want)
		}
	}
	if _, err := AppendMeta(nil, Meta{Zone: strings.Repeat("z", 17)}); err == nil {
		t.Error("a zone of 17 bytes was written")
	}
}

// TestAddressesHaveOneForm checks that a node has the same address in both byte forms, because nodes
// compare addresses byte by byte.
func TestAddressesHaveOneForm(t *testing.T) {
	long := net.ParseIP("10.1.2.3")
	if HostPort(long, 7946) != HostPort(long.To4(), 7946) {
		t.Errorf("forms differ: %s %s", HostPort(long, 7946), HostPort(long.To4(), 7946))
	}
	if got := HostPort(net.ParseIP("2001:db8::1"), 7946); got != "[2001:db8::1]:7946" {
		t.Errorf("IPv6: %s", got)
	}
	if got := HostPort([]byte{1, 2, 3}, 1); got != "?:1" {
		t.Errorf("three bytes: %s", got)
	}
}

// TestAnnouncedSizesAllocateNothing announces a state of 16 MiB and ends there.
func TestAnnouncedSizesAllocateNothing(t *testing.T) {
	msg := bytes.Replace(AppendPull(nil), []byte("UserStateLen\x00"), []byte("UserStateLen\xce\x01\x00\x00\x00"), 1)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := Envelope{AnyLabel: true, Limit: MaxState}.ReadRequest(bytes.NewReader(msg))
	runtime.ReadMemStats(&after)
	if !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("%v", err)
	}
	if n := after.TotalAlloc - before.TotalAlloc; n > 1<<20 {
		t.Errorf("%d bytes were allocated", n)
	}
}
