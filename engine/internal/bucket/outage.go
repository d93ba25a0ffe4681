package bucket

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"

	"github.com/ringctl/ringctl/internal/support/renewing"
)

// ErrNotTheStore is wrapped if a response has status 404, but nothing shows that it comes from the store.
var ErrNotTheStore = errors.New("status 404 that may come from a proxy, and not from the store")

// Outage wraps [ErrDown] in the error of a request if it shows an outage, and not a mistake in the configuration.
// status is the HTTP status, or 0 if there was no response.
func Outage(err error, status int) error {
	if isMistake(err) || !isFault(err, status) {
		return err
	}
	return fmt.Errorf("%w (%w)", err, ErrDown)
}

func isMistake(err error) bool {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "remote error" { // an alert of TLS
		return true
	}
	return errors.Is(err, ErrDenied) || errors.Is(err, ErrNoBucket) || errors.Is(err, renewing.ErrRefused) ||
		errors.Is(err, http.ErrSchemeMismatch) || errors.As(err, new(tls.RecordHeaderError)) ||
		errors.As(err, new(*tls.CertificateVerificationError))
}

func isFault(err error, status int) bool {
	if status >= http.StatusInternalServerError || status == http.StatusTooManyRequests ||
		status == http.StatusRequestTimeout {
		return true
	}
	return errors.As(err, new(*url.Error)) || errors.As(err, new(*net.OpError)) || errors.Is(err, ErrNotTheStore) ||
		errors.Is(err, renewing.ErrUnavailable) || errors.Is(err, context.DeadlineExceeded) ||
		errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}
