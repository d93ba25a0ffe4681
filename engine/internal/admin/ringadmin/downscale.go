package ringadmin

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// The downscale endpoints change only this process and its partition. They need the same authorization as other
// changes, unless Config.DownscaleWithoutCredential permits them without a credential, because many rollout tools
// send none. The parameter ?reason= is optional.

// partitionState is the response of /live-store/prepare-partition-downscale.
type partitionState struct {
	// Timestamp is the start of the INACTIVE state in Unix seconds, 0 in other states.
	Timestamp int64  `json:"timestamp"`
	State     string `json:"state"`
}

// preparePartitionDownscale returns the state of this process's partition (GET), changes it to INACTIVE (POST) or
// back to ACTIVE (DELETE).
func (c *Console) preparePartitionDownscale(w http.ResponseWriter, r *http.Request) {
	d := c.cfg.Downscaler
	part, ok := d.Current()
	if !ok {
		c.fail(w, r, "", &ringapi.Error{Code: ringapi.CodeUnavailable, Ring: d.Key(), Message: "the partition of this process is not in the ring yet"})
		return
	}
	switch r.Method {
	case http.MethodGet:
		writeJSON(w, http.StatusOK, stateOfPartition(part))
	case http.MethodPost:
		if part.State == partition.Pending {
			c.fail(w, r, "", &ringapi.Error{Code: ringapi.CodeNotAllowed, Subject: partitionSubject(part.ID),
				Message: "the partition is PENDING and cannot be scaled down", Hint: "wait until it is ACTIVE"})
			return
		}
		c.movePartition(w, r, "prepare-partition-downscale", partition.Inactive)
	case http.MethodDelete:
		if part.State == partition.Pending {
			writeJSON(w, http.StatusOK, stateOfPartition(part)) // nothing was prepared
			return
		}
		c.movePartition(w, r, "cancel-partition-downscale", partition.Active)
	default:
		c.methodNotAllowed(w, r)
	}
}

// movePartition changes the state of this process's partition and responds with the new state. The snapshot may
// still contain the old one.
func (c *Console) movePartition(w http.ResponseWriter, r *http.Request, action string, to partition.State) {
	d := c.cfg.Downscaler
	before, _ := d.Current()
	after := before
	if before.State != to {
		after.State, after.StateTimestamp = to, max(c.now().Unix(), before.StateTimestamp+1)
	}
	e := edit{before: describePartition(before), after: describePartition(after), changed: before.State != to}
	if c.ownChange(w, r, action, e, func(ctx context.Context) error {
		err := d.ChangeState(ctx, to)
		if errors.Is(err, partition.ErrLocked) || errors.Is(err, partition.ErrNotAllowed) || errors.Is(err, partition.ErrDoesNotExist) {
			return partitionError(partitionSubject(before.ID), before, to.String(), err)
		}
		return err
	}) {
		writeJSON(w, http.StatusOK, stateOfPartition(after))
	}
}

func stateOfPartition(p partition.Partition) partitionState {
	s := partitionState{State: p.State.String()}
	if p.State == partition.Inactive {
		s.Timestamp = p.StateTimestamp
	}
	return s
}

// prepareDownscale reports whether a downscale of this process is prepared (GET: set or unset), prepares it (POST)
// or cancels it (DELETE).
func (c *Console) prepareDownscale(w http.ResponseWriter, r *http.Request) {
	d := c.cfg.Downscaler
	text := "unset"
	if d.DownscalePrepared() {
		text = "set"
	}
	switch r.Method {
	case http.MethodGet:
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		_, _ = w.Write([]byte(text)) // fails only if the client disconnected
	case http.MethodPost:
		if c.ownChange(w, r, "prepare-downscale", edit{before: text, after: "set", changed: text != "set"}, func(ctx context.Context) error {
			err := d.PrepareDownscale(ctx)
			if errors.Is(err, membership.ErrNotInactive) || errors.Is(err, partition.ErrDoesNotExist) {
				return &ringapi.Error{Code: ringapi.CodeNotAllowed, Message: err.Error()}
			}
			return err
		}) {
			w.WriteHeader(http.StatusNoContent)
		}
	case http.MethodDelete:
		if c.ownChange(w, r, "cancel-downscale", edit{before: text, after: "unset", changed: text != "unset"}, d.CancelDownscale) {
			w.WriteHeader(http.StatusNoContent)
		}
	default:
		c.methodNotAllowed(w, r)
	}
}

// ownChange makes and records the change e of this process's partition. It responds to errors itself.
func (c *Console) ownChange(w http.ResponseWriter, r *http.Request, action string, e edit, run func(context.Context) error) bool {
	actor, err := c.authorizeOwn(r)
	if err == nil {
		reason := r.URL.Query().Get("reason")
		if reason == "" || ringapi.ValidateReason(reason) != nil {
			reason = r.Method + " " + r.URL.Path
		}
		_, err = c.perform(r, actor, attempt{
			action: action, ring: c.cfg.Downscaler.Key(), subject: "own partition", reason: reason,
			run: func(ctx context.Context, _ time.Time) (edit, string, error) {
				if err := run(ctx); err != nil {
					return edit{before: e.before}, "", err
				}
				return e, "", nil
			},
		})
	}
	if err != nil {
		c.fail(w, r, "", err)
		return false
	}
	return true
}

// authorizeOwn authorizes a downscale request.
func (c *Console) authorizeOwn(r *http.Request) (string, error) {
	if actor := c.auth.certificate(r); actor != "" {
		return actor, c.auth.sameSite(r)
	}
	if c.cfg.DownscaleWithoutCredential && r.Header.Get("Authorization") == "" {
		return "rollout", c.auth.sameSite(r)
	}
	return c.authorize(r)
}

func (c *Console) methodNotAllowed(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Allow", "GET, POST, DELETE")
	c.fail(w, r, "", &ringapi.Error{Code: ringapi.CodeMethod, Message: r.Method + " is not supported"})
}
