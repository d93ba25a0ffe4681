package transport

import (
	"context"
	"errors"
	"net"
	"strings"
	"syscall"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/support/naming"
)

// MaxReason bounds a text with which a process explains a failure.
const MaxReason = 160

// Printable escapes what a process wrote into an error.
func Printable(err error) error { return printableError{err} }

type printableError struct{ err error }

func (e printableError) Error() string { return naming.Printable(e.err.Error()) }

func (e printableError) Unwrap() error { return e.err }

// OneLine makes text from the network short and printable.
func OneLine(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	return naming.Printable(strings.ToValidUTF8(text[:min(len(text), MaxReason)], ""))
}

// Refused reports whether no process listens at an address.
func Refused(err error) bool {
	const windowsRefused = syscall.Errno(10061) // WSAECONNREFUSED
	return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, windowsRefused)
}

// TimedOut reports whether a process did not respond in time.
func TimedOut(err error) bool {
	var network net.Error
	return errors.Is(err, gossip.ErrTimeout) || errors.Is(err, context.DeadlineExceeded) ||
		errors.As(err, &network) && network.Timeout()
}

// Expired reports whether the deadline of ctx has passed. Connections time out slightly before ctx does.
func Expired(ctx context.Context) bool {
	end, ends := ctx.Deadline()
	return ctx.Err() != nil || ends && !time.Now().Before(end)
}
