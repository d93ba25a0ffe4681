package ringadmin

import (
	"context"
	"net/http"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// changeTimeout limits one change, with its checks.
const changeTimeout = time.Minute

// attempt is an authorized change.
type attempt struct {
	action, ring, subject, reason string
	// run makes the change.
	run func(ctx context.Context) (outcome, error)
}

// outcome is the result of a change: the entry before and after, for the audit log, and warnings about consequences.
type outcome struct {
	changed, gaveUpSpans bool
	before, after        string
	warnings             []string
	hash                 string // of the ring afterwards
}

// authorize returns the actor of a request. It logs refusals, to reveal attacks.
func (c *Console) authorize(r *http.Request) (string, error) {
	actor, err := c.auth.authorize(r, c.now())
	if err != nil {
		c.changes.WithLabelValues("authorize", "refused").Inc()
		c.log.WarnContext(r.Context(), "refused to authorize a ring change", "path", r.URL.Path, "remote", r.RemoteAddr, "err", err)
		return "", err
	}
	return withStatedName(r, actor), nil
}

// perform makes an authorized change and records the result. It refuses changes that cannot be recorded.
func (c *Console) perform(r *http.Request, actor string, a attempt) (ringapi.Change, error) {
	rec := ringapi.Audit{
		Time: c.now().UTC(), Actor: actor, Remote: r.RemoteAddr, Server: c.cfg.Server,
		Action: a.action, Ring: a.ring, Subject: a.subject, Reason: a.reason,
	}
	if err := c.audit.check(); err != nil {
		return ringapi.Change{}, &ringapi.Error{Code: ringapi.CodeUnavailable, Ring: a.ring, Message: err.Error(),
			Hint: "changes that cannot be recorded are refused"}
	}
	ctx, cancel := context.WithTimeout(r.Context(), changeTimeout)
	defer cancel()
	var o outcome
	err := c.changing.LockContext(ctx) // each change is judged with the result of the previous one
	if err == nil {
		o, err = a.run(ctx)
		c.changing.Unlock()
	}
	rec.Before, rec.After = o.before, o.after
	if o.gaveUpSpans {
		rec.Action = ringapi.ActionAcceptLoss
	}
	result := "changed"
	switch {
	case err != nil:
		err = refusalOf(err, a.ring, a.subject)
		rec.Error, result = err.Error(), "refused"
	case !o.changed:
		result = "unchanged"
	}
	c.changes.WithLabelValues(a.action, result).Inc()
	if o.changed && c.cfg.Changed != nil {
		c.cfg.Changed(rec)
	}
	if aerr := c.audit.write(context.WithoutCancel(r.Context()), rec); aerr != nil {
		c.log.ErrorContext(r.Context(), "failed to record the change", "action", a.action, "err", aerr)
		o.warnings = append(o.warnings, "failed to record the change in the audit file")
	}
	return ringapi.Change{Changed: o.changed, Hash: o.hash, Warnings: o.warnings, Audit: rec}, err
}
