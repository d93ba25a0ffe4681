package compression

import (
	"crypto/rand"
	"encoding/binary"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/ringctl/ringctl/engine/internal/support/lru"
)

const (
	// dictionaryBytes is the size of a dictionary. With half as much, small pushes are 5 % larger.
	dictionaryBytes = 256 << 10
	// maxWithDictionary is the size above which a message has enough context of its own.
	maxWithDictionary = window
	// unusedFor is the time after which a receiver may drop a dictionary although it has room.
	unusedFor = 10 * time.Minute
)

// series names the dictionaries that one process makes for one tenant. It is random, so it needs no coordination, and
// differs after a restart.
type series [8]byte

func newSeries() (s series) {
	rand.Read(s[:]) // never returns an error
	return s
}

// dictionary is a sample of one tenant's messages, as its sender holds it. Its content never changes.
type dictionary struct {
	series     series
	generation uint64
	body       func() []byte // the compressed content

	// Preparing an encoder takes as long as compressing many small pushes, so one encoder stays. The others serve
	// simultaneous calls, and the GC takes them when they are idle.
	mu     sync.Mutex
	own    *zstd.Encoder
	others sync.Pool
}

func (c *Codec) newDictionary(s series, generation uint64, content []byte) *dictionary {
	encoder := func() *zstd.Encoder { return newEncoder(zstd.WithEncoderDictRaw(frameDictionaryID, content)) }
	d := &dictionary{series: s, generation: generation, own: encoder()}
	d.body = sync.OnceValue(func() []byte { return c.appendAlone(nil, content) })
	d.others.New = func() any { return encoder() }
	return d
}

// pack returns an envelope that names the dictionary, or also carries it.
func (d *dictionary) pack(form byte, message []byte) []byte {
	envelope := append(newEnvelope(form, message), d.series[:]...)
	envelope = binary.AppendUvarint(envelope, d.generation)
	if form == formCarriesDictionary {
		envelope = append(binary.AppendUvarint(envelope, uint64(len(d.body()))), d.body()...)
	}
	if d.mu.TryLock() {
		defer d.mu.Unlock()
		return appendBody(envelope, d.own, message)
	}
	e := d.others.Get().(*zstd.Encoder)
	defer d.others.Put(e)
	return appendBody(envelope, e, message)
}

// cutDictionary reads what [dictionary.pack] has written between the form and the body. It keeps a dictionary that the
// envelope carries.
func (c *Codec) cutDictionary(form byte, b []byte) (content, body []byte, err error) {
	if len(b) < len(series{}) {
		return nil, nil, errMalformed
	}
	name, b := series(b), b[len(series{}):]
	generation, n := binary.Uvarint(b)
	if n <= 0 {
		return nil, nil, errMalformed
	}
	b = b[n:]
	if form == formNamesDictionary {
		content, err = c.received.get(name, generation)
		return content, b, err
	}
	size, n := binary.Uvarint(b)
	if n <= 0 || size > uint64(len(b)-n) {
		return nil, nil, errMalformed
	}
	b = b[n:]
	content, err = c.decodeBody(b[:size], nil, dictionaryBytes, nil)
	if err != nil {
		return nil, nil, err
	}
	c.received.put(name, generation, content)
	return content, b[size:], nil
}

// receivedDictionaries holds the latest dictionary of each series. Dropping one is always safe, because its sender
// repeats a call that the receiver cannot unpack.
type receivedDictionaries struct {
	limit int64

	mu       sync.Mutex
	bySeries lru.Map[series, *receivedDictionary]
}

type receivedDictionary struct {
	generation uint64
	content    []byte
	used       time.Time
}

func (r *receivedDictionaries) get(name series, generation uint64) ([]byte, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	d, ok := r.bySeries.Use(name)
	if !ok || d.generation != generation {
		return nil, ErrUnknownDictionary
	}
	d.used = time.Now()
	return d.content, nil
}

func (r *receivedDictionaries) put(name series, generation uint64, content []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if d, ok := r.bySeries.Use(name); ok && d.generation > generation { // its call was overtaken
		return
	}
	// Each counts with the full size, so that tiny dictionaries cannot fill the map.
	r.bySeries.Put(name, &receivedDictionary{generation, content, time.Now()}, dictionaryBytes)
	for r.bySeries.Len() > 0 {
		oldest := r.bySeries.Oldest()
		if r.bySeries.Size() <= r.limit && time.Since(r.bySeries.Peek(oldest).used) < unusedFor {
			return
		}
		r.bySeries.Remove(oldest)
	}
}
