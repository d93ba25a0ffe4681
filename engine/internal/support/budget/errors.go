package budget

import (
	"errors"
	"strings"
)

// BusyError reports that other queries use the memory of the process or the tenant. The caller may retry (HTTP 429).
type BusyError struct{ What string }

// Error implements error.
func (e *BusyError) Error() string { return "too busy: " + e.What }

// LimitError reports that a query exceeds a limit by itself, so that a retry fails too (HTTP 422).
type LimitError struct{ What string }

// Error implements error.
func (e *LimitError) Error() string { return "query is too large: " + e.What }

const usualAdvice = "lower the limit, filter more, group by fewer attributes, or use a longer step or a shorter range"

// WithAdvice replaces what a [LimitError] suggests, for a request without filters and steps. Other errors stay.
func WithAdvice(err error, advice string) error {
	if limit, ok := errors.AsType[*LimitError](err); ok {
		return &LimitError{strings.Replace(limit.What, usualAdvice, advice, 1)}
	}
	return err
}

// IsExceeded reports whether an error is a [LimitError] or a [BusyError]. Such an error fails the parent request, not
// only one source.
func IsExceeded(err error) bool {
	var limit *LimitError
	var busy *BusyError
	return errors.As(err, &limit) || errors.As(err, &busy)
}
