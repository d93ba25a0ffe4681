package source

import "sync"

// bufferPool keeps one buffer for reading states. Consecutive states have about the same size, and allocating a fresh
// buffer for each costs more than reading it.
type bufferPool struct {
	mu   sync.Mutex
	idle []byte
}

// maxIdleBytes is the largest buffer that is kept between reads.
const maxIdleBytes = 16 << 20

// get returns the buffer, or nil when it is in use.
func (m *bufferPool) get() []byte {
	m.mu.Lock()
	defer m.mu.Unlock()
	b := m.idle
	m.idle = nil
	return b
}

// put returns a buffer to the pool. The caller must not refer to it any more.
func (m *bufferPool) put(b []byte) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if cap(b) > cap(m.idle) && cap(b) <= maxIdleBytes {
		m.idle = b
	}
}
