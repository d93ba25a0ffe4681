package ringadmin

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Authorize checks the credential of a change that another package makes, and returns its actor.
func (c *Console) Authorize(r *http.Request) (actor string, err error) { return c.authorize(r) }

// Audit makes an authorized change outside of the rings and records its result, which change may add to rec. It refuses a
// change that cannot be recorded.
func (c *Console) Audit(ctx context.Context, rec ringapi.Audit, change func(rec *ringapi.Audit) error) error {
	if err := c.audit.check(); err != nil {
		return &ringapi.Error{Code: ringapi.CodeUnavailable, Message: err.Error(), Hint: "changes that cannot be recorded are refused"}
	}
	rec.Time, rec.Server = c.now().UTC(), c.cfg.Server
	err, level := change(&rec), slog.LevelInfo
	if err != nil {
		rec.Error, level = err.Error(), slog.LevelWarn
	}
	c.log.Log(ctx, level, "administrative change", "action", rec.Action, "subject", rec.Subject, "actor", rec.Actor,
		"remote", rec.Remote, "reason", rec.Reason, "after", rec.After, "err", rec.Error)
	if c.audit.path == "" {
		return err
	}
	line, failed := json.Marshal(rec)
	if failed == nil {
		failed = c.audit.append(append(line, '\n'))
	}
	if failed != nil {
		c.log.ErrorContext(ctx, "failed to record the change", "action", rec.Action, "err", failed)
	}
	return err
}
