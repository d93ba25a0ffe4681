package columnar

// Measured is a [Segment] that knows the stored size of its columns.
type Measured interface {
	Segment
	// StoredBytes adds the sizes of the segment's columns to sizes. No I/O.
	StoredBytes(sizes map[StoredColumn]int64)
}

// StoredColumn names what a stored column contains. With a Key, that is one attribute, or for ScopeIntrinsic one of
// KeyName and KeyStatusMessage. Without a Key, it is all that the scope has in no such column.
type StoredColumn struct {
	Scope Scope
	Key   string
}
