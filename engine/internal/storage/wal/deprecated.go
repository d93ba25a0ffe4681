package wal

// SetSpareBytes does nothing.
//
// Deprecated: The log compresses records however large it is. [Options.Raw] turns compression off.
func (l *Log) SetSpareBytes(int64) {}
