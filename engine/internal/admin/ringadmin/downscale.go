package ringadmin

import (
	"context"
	"net/http"

	"github.com/ringctl/ringctl/client"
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
		c.movePartition(w, r, "prepare-partition-downscale", part.ID, client.Deactivate)
	case http.MethodDelete:
		if part.State == partition.Pending {
			writeJSON(w, http.StatusOK, stateOfPartition(part)) // nothing was prepared
			return
		}
		c.movePartition(w, r, "cancel-partition-downscale", part.ID, client.Activate)
	default:
		c.methodNotAllowed(w, r)
	}
}

// movePartition changes the state of this process's partition and responds with the new state.
func (c *Console) movePartition(w http.ResponseWriter, r *http.Request, action string, id int32, to client.Action) {
	in := c.parts[c.cfg.Downscaler.Key()]
	q := requestIn(in, action, "own partition", "", client.PartitionRequest{Partition: id, Action: to})
	if !c.ownChange(w, r, c.attemptOf(q, nil)) {
		return
	}
	d, err := in.load(r.Context()) // the snapshot of the process may still have the old state
	if err != nil {
		c.fail(w, r, "", err)
		return
	}
	writeJSON(w, http.StatusOK, stateOfPartition(d.Partitions[id]))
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
		c.markDownscale(w, r, "prepare-downscale", outcome{before: text, after: "set"}, d.PrepareDownscale)
	case http.MethodDelete:
		c.markDownscale(w, r, "cancel-downscale", outcome{before: text, after: "unset"}, d.CancelDownscale)
	default:
		c.methodNotAllowed(w, r)
	}
}

// markDownscale makes a change that concerns only the shutdown of this process.
func (c *Console) markDownscale(w http.ResponseWriter, r *http.Request, action string, o outcome,
	mark func(context.Context) error) {
	o.changed = o.before != o.after
	run := func(ctx context.Context) (outcome, error) {
		if err := mark(ctx); err != nil {
			return outcome{before: o.before}, err
		}
		return o, nil
	}
	if c.ownChange(w, r, attempt{action: action, ring: c.cfg.Downscaler.Key(), subject: "own partition", run: run}) {
		w.WriteHeader(http.StatusNoContent)
	}
}

// ownChange makes and records a change of this process's partition. It responds to errors itself.
func (c *Console) ownChange(w http.ResponseWriter, r *http.Request, a attempt) bool {
	actor, err := c.authorizeOwn(r)
	if err == nil {
		a.reason = r.URL.Query().Get("reason")
		if ringapi.ValidateReason(a.reason) != nil {
			a.reason = r.Method + " " + r.URL.Path
		}
		_, err = c.perform(r, actor, a)
	}
	if err != nil {
		c.fail(w, r, "", err)
	}
	return err == nil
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
