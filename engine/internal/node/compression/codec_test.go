package compression

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"math/rand/v2"
	"testing"
)

const testLimit = 8 << 20

func newCodec() *Codec { return New(testLimit, 16<<20) }

func randomBytes(rng *rand.Rand, n int) []byte {
	b := make([]byte, n)
	for i := range b {
		b[i] = byte(rng.Uint32())
	}
	return b
}

func TestMessagesComeBackUnchanged(t *testing.T) {
	for _, tc := range []struct {
		name     string
		message  []byte
		mostSize int
	}{
		{"empty", nil, 1},
		{"small", []byte("span"), 5},
		{"random", randomBytes(rand.New(rand.NewPCG(1, 1)), 10_000), 10_001},
		{"repetitive", bytes.Repeat([]byte("span"), 10_000), 100},
		{"the largest without padding", make([]byte, anySize), 1000},
		{"the smallest with padding", make([]byte, anySize+1), anySize/maxRatio + 16},
		{"the largest", make([]byte, testLimit), testLimit/maxRatio + 16},
	} {
		envelope := newCodec().Pack(tc.message)
		if len(envelope) > tc.mostSize {
			t.Errorf("%s: got an envelope of %d bytes, want at most %d", tc.name, len(envelope), tc.mostSize)
		}
		if got, err := newCodec().Unpack(envelope, nil); err != nil || !bytes.Equal(got, tc.message) {
			t.Errorf("%s: got %d bytes and %v, want the %d bytes of the message", tc.name, len(got), err, len(tc.message))
		}
	}
}

func TestAMessageOverTheLimitKeepsItsSize(t *testing.T) {
	if got := len(newCodec().Pack(make([]byte, testLimit+1))); got <= testLimit {
		t.Errorf("got an envelope of %d bytes, want more than the limit of %d", got, testLimit)
	}
}

// claiming returns an envelope without padding that names any size for a message.
func claiming(size int, message []byte) []byte {
	return newEncoder().EncodeAll(message, binary.AppendUvarint([]byte{formAlone}, uint64(size)))
}

func TestMalformedEnvelopesAreRefused(t *testing.T) {
	text := bytes.Repeat([]byte("span"), 1000)
	valid := newCodec().Pack(text)
	damaged := bytes.Clone(valid)
	damaged[len(damaged)-1]++
	tooLarge := newCodec().newDictionary(series{}, 1, make([]byte, dictionaryBytes+1))
	for name, envelope := range map[string][]byte{
		"empty":                  nil,
		"unknown form":           {9, 1},
		"no size":                {formAlone},
		"truncated":              valid[:len(valid)-5],
		"wrong checksum":         damaged,
		"larger than it claims":  claiming(len(text)-1, text),
		"far larger":             claiming(100, make([]byte, testLimit)),
		"smaller than it claims": claiming(len(text)+1, text),
		"too much expansion":     claiming(2*anySize, make([]byte, 2*anySize)),
		"over the limit":         New(2*testLimit, 0).Pack(make([]byte, testLimit+1)),
		"no series":              {formNamesDictionary, 1, 2},
		"truncated dictionary":   append(append([]byte{formCarriesDictionary}, make([]byte, 8)...), 1, 100, 0),
		"too large a dictionary": tooLarge.pack(formCarriesDictionary, text),
	} {
		if got, err := newCodec().Unpack(envelope, nil); !errors.Is(err, errMalformed) {
			t.Errorf("%s: got %d bytes and %v, want %v", name, len(got), err, errMalformed)
		}
	}
}

func TestAFrameCannotReadTheDictionaryOfAnEarlierOne(t *testing.T) {
	secret := randomBytes(rand.New(rand.NewPCG(1, 1)), 1000)
	c := newCodec()
	decoder := c.decoders.Get()
	c.decoders.New = func() any { return decoder }
	d := c.newDictionary(series{1}, 1, secret)
	if _, err := c.Unpack(d.pack(formCarriesDictionary, secret), nil); err != nil {
		t.Fatal(err)
	}
	if got, err := c.Unpack(appendBody([]byte{formAlone}, d.own, secret), nil); !errors.Is(err, errMalformed) {
		t.Errorf("got %d bytes and %v, want %v", len(got), err, errMalformed)
	}
}

// The envelopes are written out, because other releases send them.
func TestTheFormatStaysReadable(t *testing.T) {
	const message = "GET /api/orders GET /api/orders"
	c := newCodec()
	for n, text := range []string{
		"00474554202f6170692f6f726465727320474554202f6170692f6f7264657273",
		"011f28b52ffd0400f90000474554202f6170692f6f726465727320474554202f6170692f6f7264657273bbf8d4c5",
		"03010203040506070801271928b52ffd0400c900007370616e20474554202f6170692f6f7264657273207370616ed6e8120c" +
			"1f28b52ffd0500014500000002500004d31d12bbf8d4c5",
		"020102030405060708011f28b52ffd0500014500000002500004d31d12bbf8d4c5",
	} {
		envelope, err := hex.DecodeString(text)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := c.Unpack(envelope, nil); err != nil || string(got) != message {
			t.Errorf("envelope %d: got %q and %v, want %q", n, got, err, message)
		}
	}
}

func FuzzUnpack(f *testing.F) {
	c, text := newCodec(), bytes.Repeat([]byte("span"), 100)
	d := c.newDictionary(series{1}, 1, text)
	f.Add(c.Pack(text))
	f.Add(d.pack(formCarriesDictionary, text))
	f.Add(d.pack(formNamesDictionary, text))
	f.Fuzz(func(t *testing.T, envelope []byte) {
		if got, _ := c.Unpack(envelope, nil); !isPlausible(uint64(len(got)), len(envelope)) {
			t.Errorf("got %d bytes from %d, want at most %d times as many", len(got), len(envelope), maxRatio)
		}
	})
}
