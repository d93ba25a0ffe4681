package eval

// Stats counts the data that a query read.
type Stats struct {
	Traces   int64 // in the evaluated segments
	Spans    int64 // in the evaluated segments
	Bytes    int64 // stored bytes read
	Reads    int64
	Segments int64 // evaluated segments
	Skipped  int64 // segments ruled out before a data page was read
}

func (s *Stats) Add(o Stats) {
	s.Traces += o.Traces
	s.Spans += o.Spans
	s.Bytes += o.Bytes
	s.Reads += o.Reads
	s.Segments += o.Segments
	s.Skipped += o.Skipped
}
