package compression

import (
	"maps"
	"sync"
	"time"
)

const (
	// senderBytes is the memory for one tenant: its dictionary, the next sample, an encoder and its last message.
	senderBytes = 3 << 20

	// Every sampleEvery-th message adds at most maxSample bytes to the sample. The messages in between are mostly the
	// other copies of the same spans.
	sampleEvery = 4
	maxSample   = 8 << 10

	// A dictionary is renewed when its receivers have got renewAfter bytes on average, so sending it adds about 1 %.
	renewAfter = 96 * dictionaryBytes
	// maxDoublings bounds how often a receiver that loses dictionaries doubles its wait for the next one.
	maxDoublings = 6

	// halfLife is the time in which the volume of a tenant halves.
	halfLife = time.Minute
)

// Outcome describes the end of a call with an envelope.
type Outcome int

// The outcomes.
const (
	Unknown  Outcome = iota // the call failed on its way, or the receiver does not read envelopes
	Unpacked                // the receiver has read the message, even if the call failed afterwards
	Missed                  // the receiver lacks the dictionary
)

// PackFor returns the envelope of a message with the spans of one tenant, for the receiver at addr. Call report once,
// when the call has ended. After [Missed], send the message again with [Codec.Pack].
//
// The size of an envelope depends on the content of no other tenant: a dictionary is sampled from one tenant's
// messages, and compresses only that tenant's messages.
func (c *Codec) PackFor(addr, tenantID string, message []byte) (envelope []byte, report func(Outcome)) {
	if len(message) <= maxWithDictionary {
		if s := c.sent.use(tenantID, len(message)); s != nil {
			if d, form, to := s.choose(c, addr, message); d != nil {
				return d.pack(form, message), func(o Outcome) { s.record(to, d.generation, form, o) }
			}
		}
	}
	return c.Pack(message), func(Outcome) {}
}

// senders gives dictionaries to the busiest tenants, as far as the memory allows.
type senders struct {
	most int

	mu       sync.Mutex
	volumes  map[string]int64 // bytes by tenant, see halfLife
	halved   time.Time
	byTenant map[string]*sender
}

// use counts a message, and returns the sender of its tenant. It returns nil if the tenant gets no dictionary.
func (all *senders) use(tenantID string, size int) *sender {
	all.mu.Lock()
	defer all.mu.Unlock()
	if time.Since(all.halved) >= halfLife {
		all.halve()
	}
	all.volumes[tenantID] += int64(size)
	volume := all.volumes[tenantID]
	if s := all.byTenant[tenantID]; s != nil || volume < dictionaryBytes {
		return s
	}
	if len(all.byTenant) >= all.most && !all.displace(volume) {
		return nil
	}
	s := &sender{series: newSeries(), receivers: map[string]*receiver{}}
	all.byTenant[tenantID] = s
	return s
}

// halve halves all volumes, and forgets the tenants that have become quiet.
func (all *senders) halve() {
	all.halved = time.Now()
	for id := range all.volumes {
		all.volumes[id] /= 2
		if all.volumes[id] < maxSample {
			delete(all.volumes, id)
			delete(all.byTenant, id)
		}
	}
}

// displace removes the quietest sender if it has less than half of a volume. Tenants of about the same volume would
// otherwise take turns, and each turn would send a dictionary to every receiver.
func (all *senders) displace(volume int64) (removed bool) {
	quietest, least := "", volume/2
	for id := range all.byTenant {
		if all.volumes[id] < least {
			quietest, least, removed = id, all.volumes[id], true
		}
	}
	if removed {
		delete(all.byTenant, quietest)
	}
	return removed
}

// sender holds the dictionary of one tenant, and what is known about its receivers. That knowledge only saves bytes. If
// it is wrong, the receiver says so before it has acted on the message.
type sender struct {
	series series

	mu         sync.Mutex
	current    *dictionary // nil until the first sample is complete
	generation uint64      // of current, from 1
	sample     []byte
	messages   int
	sent       int64 // bytes since current was made
	receivers  map[string]*receiver
}

// receiver is the state of one address for one tenant.
type receiver struct {
	holds    uint64 // the generation that it has confirmed, or 0
	offering bool   // a call with a dictionary is on its way
	// due is the bytes that go without a dictionary before the next offer. A receiver that gets few spans would
	// otherwise get more bytes in dictionaries than they save.
	due      int64
	failures int    // offers that failed or were lost again, since the last renewal
	lastUsed uint64 // the generation at its last message
}

// choose returns the dictionary and the form for a message. The dictionary is nil if the message goes without one. No
// message waits for the call that carries the dictionary.
func (s *sender) choose(c *Codec, addr string, message []byte) (_ *dictionary, form byte, to *receiver) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.addToSample(c, message)
	to = s.receivers[addr]
	if to == nil {
		to = &receiver{due: dictionaryBytes}
		s.receivers[addr] = to
	}
	to.lastUsed = s.generation
	if s.current != nil && to.holds == s.generation {
		return s.current, formNamesDictionary, to
	}
	to.due -= int64(len(message))
	if s.current == nil || to.offering || to.due > 0 {
		return nil, formAlone, to
	}
	to.offering = true
	return s.current, formCarriesDictionary, to
}

// addToSample samples a message if a new dictionary is due, and makes that dictionary when the sample is complete.
func (s *sender) addToSample(c *Codec, message []byte) {
	s.messages++
	s.sent += int64(len(message))
	isDue := s.current == nil || s.sent >= renewAfter*int64(len(s.receivers))
	if !isDue || s.messages%sampleEvery != 0 {
		return
	}
	if s.sample == nil {
		s.sample = make([]byte, 0, dictionaryBytes)
	}
	s.sample = append(s.sample, message[:min(len(message), maxSample, dictionaryBytes-len(s.sample))]...)
	if len(s.sample) < dictionaryBytes {
		return
	}
	maps.DeleteFunc(s.receivers, func(_ string, r *receiver) bool { return r.lastUsed < s.generation })
	for _, r := range s.receivers {
		r.failures = 0
	}
	s.generation++
	s.current, s.sample, s.sent = c.newDictionary(s.series, s.generation, s.sample), nil, 0
}

// record applies the outcome of an envelope with the dictionary of a generation.
func (s *sender) record(to *receiver, generation uint64, form byte, outcome Outcome) {
	s.mu.Lock()
	defer s.mu.Unlock()
	offered := form == formCarriesDictionary
	if offered {
		to.offering = false
	}
	lost := outcome == Missed && to.holds == generation
	switch {
	case offered && outcome == Unpacked:
		to.holds = generation
	case offered || lost:
		// A receiver without room would lose each dictionary again, and one that is down gets none.
		to.holds, to.due = 0, dictionaryBytes<<min(to.failures, maxDoublings)
		to.failures++
	}
}
