package wal

// AppendGroup appends records as one group, which otherwise needs callers that
// arrive while the disk is busy.
func (l *Log) AppendGroup(recs [][]byte) error {
	var g *group
	for _, rec := range recs {
		var err error
		if g, _, err = l.joinGroup(l.draft([][]byte{rec}, len(rec))); err != nil {
			return err
		}
	}
	return l.commitGroup(g)
}
