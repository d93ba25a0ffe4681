package block

// LongestTrace returns the longest duration of a trace in the row group without I/O, if the footer has it.
func (s *segment) LongestTrace() (nanos int64, known bool) {
	shortest, longest, ok := s.chunk(ColTraceDuration).Ints(s.leaf(ColTraceDuration).Kind)
	return longest, ok && shortest >= 0 && s.info.Start > 0 // queries compute other times where a start is missing
}

// LargestTrace returns the most spans of a trace in the row group without I/O, if the footer has that.
func (s *segment) LargestTrace() (spans int64, known bool) {
	_, spans, known = s.chunk(ColTraceSpans).Ints(s.leaf(ColTraceSpans).Kind)
	return spans, known
}
