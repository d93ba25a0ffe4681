package ringadmin

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/netip"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Authorize checks the credential of a change that another package makes, and returns its actor.
func (c *Console) Authorize(r *http.Request) (actor string, err error) { return c.authorize(r) }

// AuthorizeOperator is [Console.Authorize] for a change that expires and deletes nothing. If no credential is
// configured, it trusts this machine, as the admin listener does. A tenant's request is never trusted: it has passed a
// gateway or Grafana, which add one of the headers.
func (c *Console) AuthorizeOperator(r *http.Request) (actor string, err error) {
	if c.auth.enabled() {
		return c.authorize(r)
	}
	hasHeader := func(name string) bool { return r.Header.Get(name) != "" }
	isPassedOn := slices.ContainsFunc([]string{"X-Scope-OrgID", "X-Forwarded-For", "X-Real-Ip", "Forwarded"}, hasHeader)
	remote, _ := netip.ParseAddrPort(r.RemoteAddr) // an invalid address is no loopback address
	if isPassedOn || !remote.Addr().IsLoopback() {
		return "", &ringapi.Error{Code: ringapi.CodeDenied, Message: "only an operator may do this: set " +
			"ring_admin.token_file, or send the request over loopback, without a tenant and a proxy"}
	}
	return withStatedName(r, "local"), c.auth.sameSite(r)
}

const (
	// actorHeader lets a caller state its name, because one token may serve many people and jobs.
	actorHeader = "X-Ringctl-Actor"
	// maxStatedName bounds the characters of that name.
	maxStatedName = 100
)

// withStatedName returns an actor such as "deploy-17 (token)". The credential always stays at the end, because a
// caller with the credential can state any name.
func withStatedName(r *http.Request, credential string) string {
	name := []rune(model.Printable(r.Header.Get(actorHeader)))
	if len(name) == 0 {
		return credential
	}
	return string(name[:min(len(name), maxStatedName)]) + " (" + credential + ")"
}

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
	if err == nil && c.cfg.Changed != nil {
		c.cfg.Changed(withChangeInReason(rec))
	}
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

// withChangeInReason adds what was set, or else what was removed, to the reason of a record. The journal keeps only the
// reason, and none of its snapshots shows a change outside of the rings.
func withChangeInReason(rec ringapi.Audit) ringapi.Audit {
	if change := cmp.Or(rec.After, rec.Before); change != "" {
		rec.Reason = strings.TrimSpace(rec.Reason + " (" + change + ")")
	}
	return rec
}
