package columnar

// Hidden holds the rows that a request must leave out, by segment. A segment with an empty bitmap shares its tables,
// dictionaries or fields with hidden rows, so these do not tell which values exist.
type Hidden map[Segment]Bitmap
