package eval

// UnsupportedError reports valid TraceQL that this engine does not evaluate (HTTP 400).
type UnsupportedError struct{ What string }

// Error implements error.
func (e *UnsupportedError) Error() string { return "not supported: " + e.What }
