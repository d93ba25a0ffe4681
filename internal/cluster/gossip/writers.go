package gossip

import (
	"sync"
	"time"
)

// Each packet needs its own connection, and [Config].MaxConcurrentWrites limits how many are sent at once. A machine
// without power, or the address of a deleted pod, lets a connection wait for the whole dial timeout. If such writes
// kept their writers, three silent members would stop all gossip of a node until memberlist takes them for dead.

// stalledAfter is the time after which a write goes on without its writer. It is below the default time for which the
// next packet waits.
const stalledAfter = 100 * time.Millisecond

// admitWrite reports whether a packet may be sent to addr, and then returns the function to call after the write.
//
// A destination whose last write has failed needs no writer, but gets only one packet at a time.
func (t *transport) admitWrite(addr string) (release func(), ok bool) {
	isFailing, ok := t.reserve(addr)
	if !ok {
		return nil, false
	}
	if isFailing {
		return func() { t.release(addr) }, true
	}
	free, ok := t.takeWriter()
	if !ok {
		t.release(addr)
		return nil, false
	}
	return func() { free(); t.release(addr) }, true
}

// takeWriter waits for a writer, and returns the function that frees it.
func (t *transport) takeWriter() (free func(), ok bool) {
	timer := time.NewTimer(t.timeouts.acquire)
	defer timer.Stop()
	select {
	case t.writers <- struct{}{}:
	case <-timer.C:
		return nil, false
	}
	once := sync.OnceFunc(func() { <-t.writers })
	stalled := time.AfterFunc(stalledAfter, once)
	return func() { stalled.Stop(); once() }, true
}

// reserve registers a write to addr and reports whether it may start; release must follow.
func (t *transport) reserve(addr string) (isFailing, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed || t.failing[addr] && t.writing[addr] > 0 {
		return false, false
	}
	t.writing[addr]++
	t.writes.Add(1)
	return t.failing[addr], true
}

func (t *transport) release(addr string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.writing[addr]--; t.writing[addr] <= 0 {
		delete(t.writing, addr)
	}
	t.writes.Done()
}

// recordResult remembers whether the last write to addr succeeded.
func (t *transport) recordResult(addr string, err error) {
	if err == nil {
		t.silence.notePacket()
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if err != nil {
		t.failing[addr] = true
	} else {
		delete(t.failing, addr)
	}
}
