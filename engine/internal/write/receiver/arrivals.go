package receiver

import (
	"crypto/tls"
	"errors"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

const (
	// Exports are counted in arrivalSlots slots of time. OpenTelemetry's SDKs send one batch in each slot.
	arrivalSlot  = 5 * time.Second
	arrivalSlots = 6
	// steadySlots is the number of slots that must have a refusal. A sender that is set up wrongly keeps sending,
	// whereas a scanner or a person with curl makes a few attempts and leaves.
	steadySlots = 4
)

// arrivals counts the exports of the last half minute. The zero value is ready, and safe for concurrent use.
type arrivals struct {
	mu    sync.Mutex
	slots [arrivalSlots]arrived
}

type arrived struct {
	slot    int64
	total   int
	refused map[string]int // by reason
}

func slotOf(now time.Time) int64 { return max(now.UnixNano(), 0) / int64(arrivalSlot) }

// add counts an export. reason is "" if the export was let in, and otherwise one of a few fixed texts.
func (a *arrivals) add(reason string, now time.Time) {
	slot := slotOf(now)
	a.mu.Lock()
	defer a.mu.Unlock()
	s := &a.slots[slot%arrivalSlots]
	if s.slot != slot || s.refused == nil {
		*s = arrived{slot: slot, refused: map[string]int{}}
	}
	s.total++
	if reason != "" {
		s.refused[reason]++
	}
}

func (a *arrivals) summary(now time.Time) *ringapi.Arrivals {
	a.mu.Lock()
	defer a.mu.Unlock()
	var out ringapi.Arrivals
	byReason, refusing := map[string]int{}, 0
	for _, s := range a.slots {
		if age := slotOf(now) - s.slot; age < 0 || age >= arrivalSlots {
			continue
		}
		out.Total += s.total
		refusing += min(len(s.refused), 1)
		for reason, n := range s.refused {
			byReason[reason] += n
		}
	}
	if out.Total == 0 {
		return nil
	}
	if refusing < steadySlots {
		return &out
	}
	for _, reason := range slices.Sorted(maps.Keys(byReason)) {
		out.Refused += byReason[reason]
		if byReason[reason] > byReason[out.Reason] {
			out.Reason = reason
		}
	}
	return &out
}

// Arrivals compares the latest exports with the exports that were let in; nil if none has arrived.
func (r *Receiver) Arrivals() *ringapi.Arrivals { return r.refusals.arrivals.summary(time.Now()) }

// publicReason describes a refusal by its HTTP or gRPC status. The message of the refusal cannot be used, because it
// may quote the sender, and the users of all tenants can read the result. err may be nil.
func publicReason(code string, err error) string {
	switch {
	case errors.As(err, new(tenantError)):
		return "the header X-Scope-OrgID has no valid tenant, which multitenancy_enabled requires"
	case code == "401" || code == "Unauthenticated":
		return "the sender has no token that is listed in tenants.token_file"
	case code == "403" || code == "PermissionDenied":
		return "the sender may not write to its tenant; check its entry in tenants.token_file"
	case code == "413":
		return "the exports are larger than distributor.receivers.max_message_bytes"
	}
	return "status " + code + `; the line "refused spans" in the distributor's log has the reason`
}

// wrongSetup is the public reason of a [mistake].
const wrongSetup = `the sender uses the wrong port, path or TLS settings; the line "refused a sender" in the ` +
	"distributor's log names the setting"

// isProbe reports whether a TLS handshake has failed because the other side only checks that the port is open.
func isProbe(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, net.ErrClosed) || errors.Is(err, syscall.ECONNRESET)
}

// failedHandshakes returns a hook for an HTTP server. The hook counts the senders that never reach a handler, for
// example because a certificate has expired.
func (r *refusals) failedHandshakes(e Endpoint) func(net.Conn, http.ConnState) {
	return func(conn net.Conn, state http.ConnState) {
		secured, ok := conn.(*tls.Conn)
		if !ok || state != http.StateClosed {
			return
		}
		err := secured.Handshake() //nolint:noctx // the connection is closed, so this returns the earlier result
		if err != nil && !isProbe(err) {
			r.explain(e.source(), conn.RemoteAddr().String(), mistake{"handshake",
				"TLS has failed: " + err.Error() + "; the sender must match the settings in " + settingOf(e.Protocol, "tls")})
		}
	}
}
