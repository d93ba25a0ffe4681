package block

import "github.com/ringctl/ringctl/engine/internal/columnar/parquet"

// scratch is the memory of one read. It is pooled.
type scratch struct {
	dec  *parquet.Decoder
	vals parquet.Values
	buf  []byte
	run  byteRanges // see fetchRuns
}

// getScratch returns a scratch from the pool. Return it with putScratch.
func (c *Cache) getScratch() (*scratch, error) {
	if s, ok := c.scratch.Get().(*scratch); ok {
		return s, nil
	}
	dec, err := parquet.NewDecoder()
	if err != nil {
		return nil, err
	}
	return &scratch{dec: dec}, nil
}

// maxPooled is the largest buffer that the pool retains.
const maxPooled = 8 << 20

func (c *Cache) putScratch(s *scratch) {
	if cap(s.buf) > maxPooled {
		s.buf = nil
	}
	if cap(s.vals.Plain.Arena) > maxPooled {
		s.vals = parquet.Values{}
	}
	s.vals.Reset()
	clear(s.run.parts) // its bytes may belong to another cache
	c.scratch.Put(s)
}
