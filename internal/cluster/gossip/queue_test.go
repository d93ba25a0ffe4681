package gossip

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"
)

func id(n int) entryID { return entryID{"k", fmt.Sprint(n)} }

func TestQueueOwnChangesGoFirst(t *testing.T) {
	q := newQueue(0)
	q.put(id(1), []byte("forwarded"), nil, false, false)
	q.put(id(2), []byte("own"), nil, true, false)
	for n, want := range []string{"own", "own", "forwarded", "forwarded", ""} {
		got := bytes.Join(q.take(2, 12, 2), nil)
		if string(got) != want {
			t.Errorf("call %d: %q, want %q", n, got, want)
		}
	}
	if all, own, size := q.size(); all != 0 || own != 0 || size != 0 {
		t.Errorf("after all: %d messages, %d own, %d bytes", all, own, size)
	}
}

func TestQueueNewerReplacesOlder(t *testing.T) {
	q := newQueue(0)
	q.put(id(1), []byte("old"), nil, true, false)
	q.take(2, 100, 4)
	q.put(id(1), []byte("new"), nil, false, false)
	msgs := q.take(2, 100, 4)
	if len(msgs) != 1 || string(msgs[0]) != "new" {
		t.Errorf("got %q", msgs)
	}
	if _, own, _ := q.size(); own != 1 {
		t.Errorf("a forwarded change that contains an own one counts as %d own", own)
	}
}

// TestQueueLosesNothing checks that an item is only replaced by one about the same entry. memberlist's own queue can
// lose a message when its counter starts again.
func TestQueueLosesNothing(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	q := newQueue(0)
	latest, sent := map[entryID]string{}, map[entryID]int{}
	const times = 3
	for step := range 20000 {
		if rng.IntN(3) == 0 {
			i, msg := id(rng.IntN(50)), fmt.Sprintf("%d-%s", step, bytes.Repeat([]byte("x"), rng.IntN(40)))
			q.put(i, []byte(msg), nil, rng.IntN(2) == 0, false)
			latest[i], sent[i] = msg, 0
		}
		limit := rng.IntN(200)
		for _, m := range q.take(3, limit, times) {
			if limit -= len(m) + 3; limit < 0 {
				t.Fatalf("step %d: more than the limit", step)
			}
			found := false
			for i, msg := range latest {
				if msg == string(m) {
					sent[i]++
					found = true
				}
			}
			if !found {
				t.Fatalf("step %d: %q is outdated", step, m)
			}
		}
	}
	for range 10 * times {
		for _, m := range q.take(3, 1<<20, times) {
			for i, msg := range latest {
				if msg == string(m) {
					sent[i]++
				}
			}
		}
	}
	for i, n := range sent {
		if n != times {
			t.Errorf("%v was sent %d times, want %d", i, n, times)
		}
	}
}

// TestQueueKeepsPacketsReadable checks that a packet contains no message of 64 KiB, whose length would be truncated
// to 16 bits, and not more messages than its count byte can represent.
func TestQueueKeepsPacketsReadable(t *testing.T) {
	q := newQueue(0)
	q.put(id(-1), bytes.Repeat([]byte("L"), 70000), nil, true, false)
	for i := range 1000 {
		q.put(id(i), []byte("small"), nil, i%2 == 0, false)
	}
	msgs := q.take(3, 1<<20, 1)
	if len(msgs) != maxPerCall {
		t.Errorf("%d messages in one call", len(msgs))
	}
	for _, m := range msgs {
		if len(m) >= maxGossip {
			t.Errorf("a message of %d bytes in a packet", len(m))
		}
	}
	if large := q.takeLarge(1); len(large) != 70000 {
		t.Errorf("the large message: %d bytes", len(large))
	}
	if large := q.takeLarge(1); large != nil {
		t.Errorf("a second large message: %d bytes", len(large))
	}
}

func BenchmarkQueue(b *testing.B) {
	q := newQueue(0)
	msg := bytes.Repeat([]byte("x"), 2600)
	for i := range 1000 {
		q.put(id(i), msg, nil, i == 0, false)
	}
	for n := 0; b.Loop(); n++ {
		q.put(id(n%1000), msg, nil, n%1000 == 0, false)
		q.take(3, packetSize, 16)
	}
}

// TestHeartbeatsWait checks that packets with heartbeats only are rare, and that other changes are sent at once.
func TestHeartbeatsWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue(time.Second)
		packets := func() (n int) {
			for range 3 { // receivers of a round
				if len(q.take(2, packetSize, 100)) > 0 {
					n++
				}
			}
			return n
		}
		sent := 0
		for range 50 { // rounds in 10 seconds
			q.put(id(1), []byte("beat"), nil, true, true)
			sent += packets()
			time.Sleep(200 * time.Millisecond)
		}
		if sent != 30 {
			t.Errorf("%d packets with heartbeats in 10 seconds, want 30", sent)
		}
		packets()
		time.Sleep(200 * time.Millisecond)
		q.put(id(1), []byte("leaving"), nil, true, false)
		q.put(id(1), []byte("leaving, with a newer heartbeat"), nil, true, true)
		if n := packets(); n != 3 {
			t.Errorf("%d packets at once after a change, want 3", n)
		}
	})
}

func TestHeartbeatsDoNotKeepAChangeUrgentForever(t *testing.T) {
	const times, packetsPerHeartbeat = 12, 5
	q, id := newQueue(0), entryID{"ring", "a"}
	q.mayShorten.Store(true)
	q.put(id, []byte("W"), nil, false, false)
	got := ""
	for range 4 {
		for range packetsPerHeartbeat {
			for _, msg := range q.take(0, packetSize, times) {
				got += string(msg)
			}
		}
		got += " "
		q.put(id, []byte("W"), []byte("s"), false, true)
	}
	if want := "WWWWW WWWWW WW Wssss "; got != want {
		t.Errorf("whole and short messages between heartbeats: got %q, want %q", got, want)
	}
}
