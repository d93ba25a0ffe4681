package ringadmin

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// agreementWait bounds the time for which a response waits until all nodes have a change.
const agreementWait = 5 * time.Second

// request is a change of a ring that a form or the API asks for. This package has no rule about it: a [client.Client]
// plans, checks and makes it, as it does for ringctl.
type request struct {
	// action and subject name it in the audit log.
	action, subject, reason string
	key                     string
	force                   bool
	// steps plan its parts. Each assumes the plan before it, which is nil if that part has been made.
	steps []func(ctx context.Context, cl *client.Client, after *client.Plan) (*client.Plan, error)
	// condition is a further demand of the caller on the first plan. It may be nil.
	condition func(context.Context, *client.Plan) error
	// hash returns the view hash of the ring.
	hash func(context.Context) string
}

func forgetRequest(r *Ring, f ringapi.ForgetRequest) *request {
	q := &request{action: "forget", key: r.Key, subject: f.Instance, reason: f.Reason, force: f.Force}
	q.steps = append(q.steps, func(ctx context.Context, cl *client.Client, _ *client.Plan) (*client.Plan, error) {
		req := client.ForgetRequest{IDs: []string{f.Instance}, Everywhere: f.Everywhere}
		if !f.Everywhere {
			req.Ring = r.Name
		}
		return cl.PlanForget(ctx, req)
	})
	q.hash = func(ctx context.Context) string {
		d, err := r.load(ctx)
		if err != nil {
			return "" // the change has been made all the same
		}
		return d.TopologyHash().String()
	}
	if f.IfHeartbeat != 0 {
		q.condition = func(ctx context.Context, _ *client.Plan) error {
			d, err := r.load(ctx)
			if err != nil || d.Instances[f.Instance].Timestamp == f.IfHeartbeat {
				return err
			}
			return &ringapi.Error{Code: ringapi.CodeChanged, Message: "its heartbeat has changed",
				Hint: "it may be alive; check the ring again"}
		}
	}
	return q
}

// requestIn returns a request that makes some changes of a partition ring in turn.
func requestIn(r *PartitionRing, action, subject, reason string, changes ...client.PartitionRequest) *request {
	q := &request{action: action, key: r.Key, subject: subject, reason: reason}
	for _, change := range changes {
		q.steps = append(q.steps, func(ctx context.Context, cl *client.Client, after *client.Plan) (*client.Plan, error) {
			change.Ring, change.After = r.Key, after
			return cl.PlanPartition(ctx, change)
		})
	}
	q.hash = func(ctx context.Context) string {
		d, err := r.load(ctx)
		if err != nil {
			return ""
		}
		return d.TopologyHash().String()
	}
	return q
}

// partitionRequest unlocks a partition before it changes the state, and locks it together with that change.
func partitionRequest(r *PartitionRing, id int32, f ringapi.PartitionRequest) (*request, error) {
	var changes []client.PartitionRequest
	lock := f.Lock != nil && *f.Lock
	if f.Lock != nil && !lock {
		changes = append(changes, client.PartitionRequest{Partition: id, Action: client.Unlock})
	}
	switch state, _ := ringapi.ParsePartitionState(f.State); {
	case state == "ACTIVE":
		changes = append(changes, client.PartitionRequest{Partition: id, Action: client.Activate, AndLock: lock})
	case state == "INACTIVE":
		changes = append(changes, client.PartitionRequest{Partition: id, Action: client.Deactivate, AndLock: lock})
	case state != "":
		return nil, &ringapi.Error{Code: ringapi.CodeNotAllowed, Ring: r.Key, Subject: partitionSubject(id),
			Message: "only a new partition is PENDING", Hint: "use ACTIVE or INACTIVE"}
	case lock:
		changes = append(changes, client.PartitionRequest{Partition: id, Action: client.Lock})
	}
	q := requestIn(r, "partition", partitionSubject(id), f.Reason, changes...)
	q.force = f.Force
	if want, isSet := ringapi.ParsePartitionState(f.IfState); isSet {
		q.condition = func(ctx context.Context, _ *client.Plan) error {
			d, err := r.load(ctx)
			if err != nil || d.Partitions[id].State.ShortName() == want {
				return err
			}
			return &ringapi.Error{Code: ringapi.CodeChanged,
				Message: "its state is now " + d.Partitions[id].State.ShortName()}
		}
	}
	return q, nil
}

func removePartitionRequest(r *PartitionRing, id int32, f ringapi.PartitionRemoveRequest) *request {
	q := requestIn(r, "partition-remove", partitionSubject(id), f.Reason,
		client.PartitionRequest{Partition: id, Action: client.RemovePartition})
	q.force = f.Force
	return q
}

func removeOwnerRequest(r *PartitionRing, f ringapi.OwnerRemoveRequest) *request {
	q := requestIn(r, "owner-remove", f.Owner, f.Reason,
		client.PartitionRequest{Owner: f.Owner, Action: client.RemoveOwner})
	q.force = f.Force
	return q
}

func partitionSubject(id int32) string { return "partition " + strconv.Itoa(int(id)) }

// attemptOf returns the attempt that carries out a request. made receives the result of each part, and may be nil.
func (c *Console) attemptOf(q *request, made func(*client.Result)) attempt {
	run := func(ctx context.Context) (o outcome, _ error) {
		cl, err := c.cfg.OpenClient(host{c})
		if err != nil {
			return o, err
		}
		p, err := q.check(ctx, cl)
		for i := 0; i < len(q.steps) && err == nil; i++ {
			if i > 0 {
				if p, err = q.steps[i](ctx, cl, nil); err != nil {
					break
				}
			}
			var res *client.Result
			res, err = cl.Apply(ctx, p, client.ApplyOptions{Force: q.force, Wait: agreementWait})
			if res != nil {
				o.add(res, err)
				err = nil
			}
			if res != nil && made != nil {
				made(res)
			}
		}
		o.hash = q.hash(ctx)
		return o, err
	}
	return attempt{action: q.action, ring: q.key, subject: q.subject, reason: q.reason, run: run}
}

// check returns the plan of the first part, if all parts are allowed.
func (q *request) check(ctx context.Context, cl *client.Client) (first *client.Plan, err error) {
	var p *client.Plan
	for i, step := range q.steps {
		if p, err = step(ctx, cl, p); err != nil {
			return nil, err
		}
		if i == 0 && q.condition != nil {
			err = q.condition(ctx, p)
		}
		if err == nil {
			err = p.Allowed(q.force)
		}
		if err != nil {
			return nil, err
		}
		if i == 0 {
			first = p
		}
	}
	return first, nil
}

// add adds a part that was made. lagging names the nodes that do not have it yet, if any.
func (o *outcome) add(res *client.Result, lagging error) {
	p := res.Plan
	o.changed, o.gaveUpSpans = o.changed || p.Pending() > 0, o.gaveUpSpans || p.GivesUpSpans()
	if len(p.Steps) > 0 {
		if o.before == "" {
			o.before = p.Steps[0].Before
		}
		o.after = p.Steps[0].After
	}
	for _, check := range p.Checks {
		if check.Level != client.Pass {
			o.warnings = append(o.warnings, check.Name+": "+check.Text)
		}
	}
	if lagging != nil {
		o.warnings = append(o.warnings, lagging.Error())
	}
}

// refusalOf returns an error of the client as the API shows it.
func refusalOf(err error, key, subject string) error {
	e := *ringapi.AsError(err)
	if cause, ok := errors.AsType[*model.Error](err); ok {
		codes := map[model.Code]ringapi.Code{model.CodeUsage: ringapi.CodeInvalid, model.CodeNotFound: ringapi.CodeNotFound,
			model.CodeRefused: ringapi.CodeNotAllowed, model.CodeTimeout: ringapi.CodeTimeout}
		e = ringapi.Error{Code: ringapi.CodeUnavailable, Message: cause.Err.Error(),
			Hint: strings.Replace(model.HintOf(err), "add --force", "set force", 1)}
		if code, known := codes[cause.Code]; known {
			e.Code = code
		}
	}
	switch {
	case errors.Is(err, partition.ErrLocked):
		e.Code, e.Hint = ringapi.CodeLocked, "unlock it first or in the same request"
	case errors.Is(err, context.DeadlineExceeded):
		e.Code, e.Hint = ringapi.CodeTimeout, "the change may or may not have taken effect; check the ring"
	case errors.Is(err, membership.ErrNotInactive), errors.Is(err, partition.ErrDoesNotExist):
		e.Code = ringapi.CodeNotAllowed
	}
	e.Ring, e.Subject = key, subject
	return &e
}

// host lets the client change the rings that are not gossiped.
type host struct{ *Console }

// UpdateRing implements [client.Host].
func (h host) UpdateRing(ctx context.Context, key string, update func([]byte) ([]byte, error)) error {
	var store kv.Store
	if r := h.rings[key]; r != nil {
		store = r.Store
	} else if r := h.parts[key]; r != nil {
		store = r.Store
	} else {
		return fmt.Errorf("this process does not use the ring %s; use the page of one that does", key)
	}
	return store.CAS(ctx, key, func(in []byte) ([]byte, bool, error) {
		out, err := update(in)
		return out, err == nil, err
	})
}

// ForgetDisks implements [client.Host].
func (h host) ForgetDisks(ctx context.Context, disks client.ForgetDisks) error {
	if h.cfg.ForgetDisks == nil {
		return errors.New("this process keeps no records of disks; use the page of a querier")
	}
	return h.cfg.ForgetDisks(ctx, disks)
}
