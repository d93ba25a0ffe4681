package compression

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// source makes the messages of a tenant. Like small pushes, they repeat each other, and not themselves.
type source struct {
	tenant  string
	rng     *rand.Rand
	phrases [][]byte
}

func newSource(tenant string, seed uint64) *source {
	s := &source{tenant: tenant, rng: rand.New(rand.NewPCG(seed, 1))}
	for range 100 {
		s.phrases = append(s.phrases, randomBytes(s.rng, 500))
	}
	return s
}

const messageBytes = 8 * (500 + 12)

func (s *source) next() (message []byte) {
	for range 8 {
		message = slices.Concat(message, s.phrases[s.rng.IntN(len(s.phrases))], randomBytes(s.rng, 12))
	}
	return message
}

// link sends messages as a client does.
type link struct {
	from, to              *Codec
	addr                  string
	bytes, offers, misses int
}

func (l *link) send(t *testing.T, s *source, messages int) {
	t.Helper()
	for range messages {
		want := s.next()
		envelope, report := l.from.PackFor(l.addr, s.tenant, want)
		l.bytes += len(envelope)
		if envelope[0] == formCarriesDictionary {
			l.offers++
		}
		got, err := l.to.Unpack(envelope, nil)
		if errors.Is(err, ErrUnknownDictionary) {
			l.misses++
			report(Missed)
			continue
		}
		if err != nil || !bytes.Equal(got, want) {
			t.Errorf("got %d bytes and %v, want the %d bytes of the message", len(got), err, len(want))
			return
		}
		report(Unpacked)
	}
}

// warmUp is enough messages for a dictionary to reach a receiver.
const warmUp = (sampleEvery + 2) * dictionaryBytes / messageBytes

// wantSmall sends messages, and checks that they use a dictionary.
func (l *link) wantSmall(t *testing.T, s *source) {
	t.Helper()
	before := l.bytes
	l.send(t, s, 100)
	if got := (l.bytes - before) / 100; got > messageBytes/10 {
		t.Errorf("got %d bytes for a message of %s, want at most %d", got, s.tenant, messageBytes/10)
	}
}

func TestADictionaryShrinksSmallMessagesAndFollowsTheirContent(t *testing.T) {
	l, s := &link{from: newCodec(), to: newCodec()}, newSource("a", 1)
	l.send(t, s, warmUp)
	l.wantSmall(t, s)
	s = newSource("a", 2)
	l.send(t, s, renewAfter/messageBytes+warmUp)
	l.wantSmall(t, s)
	if held := l.to.received.bySeries.Len(); l.offers != 2 || l.misses != 0 || held != 1 {
		t.Errorf("got %d offers, %d misses and %d held dictionaries, want 2, 0 and 1", l.offers, l.misses, held)
	}
}

func TestAReceiverThatRestartsGetsTheDictionaryAgain(t *testing.T) {
	l, s := &link{from: newCodec(), to: newCodec()}, newSource("a", 1)
	l.send(t, s, warmUp)
	l.to = newCodec()
	l.send(t, s, warmUp)
	l.wantSmall(t, s)
	if l.offers != 2 || l.misses != 1 {
		t.Errorf("got %d offers and %d misses, want 2 and 1", l.offers, l.misses)
	}
}

func TestAReceiverWithoutRoomGetsFewDictionaries(t *testing.T) {
	l := &link{from: newCodec(), to: New(testLimit, 0)}
	l.send(t, newSource("a", 1), 64*dictionaryBytes/messageBytes)
	if l.offers == 0 || l.offers > 7 || l.to.received.bySeries.Len() != 0 {
		t.Errorf("got %d offers and %d held dictionaries, want 1 to 7 and none", l.offers, l.to.received.bySeries.Len())
	}
}

func TestAReceiverThatDoesNotRespondHoldsUpNoMessage(t *testing.T) {
	from, s := newCodec(), newSource("a", 1)
	forms := map[byte]int{}
	for range 2 * warmUp {
		envelope, _ := from.PackFor("slow", s.tenant, s.next())
		forms[envelope[0]]++
	}
	if forms[formCarriesDictionary] != 1 || forms[formNamesDictionary] != 0 {
		t.Errorf("got the forms %v, want one offer and no message that relies on it", forms)
	}
	l := &link{from: from, to: newCodec(), addr: "quick"}
	l.send(t, s, warmUp)
	l.wantSmall(t, s)
}

// A tenant that guesses the data of another must not see its messages shrink.
func TestSizesDoNotDependOnTheContentOfOtherTenants(t *testing.T) {
	sizes := func(victimSeed uint64) (sizes []int) {
		l := &link{from: newCodec(), to: newCodec()}
		victim, guesser := newSource("victim", victimSeed), newSource("guesser", 1)
		for range 2 * warmUp {
			l.send(t, victim, 1)
			before := l.bytes
			l.send(t, guesser, 1)
			sizes = append(sizes, l.bytes-before)
		}
		l.wantSmall(t, victim)
		return sizes
	}
	if right, wrong := sizes(1), sizes(2); !slices.Equal(right, wrong) {
		t.Errorf("got the sizes %v for right guesses, want the sizes %v of wrong ones", right, wrong)
	}
}

func TestTheBusiestTenantsHaveTheDictionaries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &link{from: New(testLimit, 2*senderBytes), to: newCodec()}
		wantHolders := func(want ...string) {
			t.Helper()
			if got := slices.Sorted(maps.Keys(l.from.sent.byTenant)); !slices.Equal(got, want) {
				t.Errorf("got dictionaries for %v, want them for %v", got, want)
			}
		}
		l.send(t, newSource("tiny", 1), 10)
		l.send(t, newSource("a", 2), warmUp+10)
		l.send(t, newSource("b", 3), warmUp)
		l.send(t, newSource("c", 4), warmUp+20)
		wantHolders("a", "b")
		busy := newSource("c", 4)
		l.send(t, busy, 3*warmUp)
		wantHolders("a", "c")
		for range 12 {
			<-time.After(halfLife)
			l.send(t, busy, 10)
		}
		wantHolders("c")
		if got := len(l.from.sent.volumes); got != 1 {
			t.Errorf("got the volumes of %d tenants, want 1", got)
		}
	})
}

func TestAReceiverDropsUnusedDictionaries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &newCodec().received
		r.put(series{1}, 1, []byte("unused"))
		<-time.After(unusedFor)
		r.put(series{2}, 2, []byte("new"))
		r.put(series{2}, 1, []byte("overtaken"))
		if got, err := r.get(series{1}, 1); !errors.Is(err, ErrUnknownDictionary) {
			t.Errorf("got %q and %v, want %v", got, err, ErrUnknownDictionary)
		}
		if got, err := r.get(series{2}, 2); string(got) != "new" {
			t.Errorf("got %q and %v, want the new dictionary", got, err)
		}
	})
}

func TestSimultaneousCalls(t *testing.T) {
	from, receivers := newCodec(), []*Codec{newCodec(), newCodec()}
	var wg sync.WaitGroup
	for n := range 8 {
		l := &link{from: from, to: receivers[n%2], addr: fmt.Sprint(n % 2)}
		wg.Go(func() { l.send(t, newSource(fmt.Sprint(n/4), uint64(n/4)), warmUp) })
	}
	wg.Wait()
	(&link{from: from, to: receivers[0], addr: "0"}).send(t, newSource("0", 0), warmUp)
	(&link{from: from, to: receivers[0], addr: "0"}).wantSmall(t, newSource("0", 0))
}
