package cli

import (
	"cmp"
	"fmt"
	"os"
	"os/user"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/cmd/ringctl/settings"
)

// Audit writes one line per changed entry to the audit log.
func (f *Factory) Audit(r *client.Result, command, reason string, forced bool, failure error) error {
	outcome := fmt.Sprintf("converged on %d of %d", r.Converged, r.Total)
	if failure != nil {
		outcome = failure.Error()
	}
	e := f.AuditEntry(command, reason)
	e.Forced, e.Outcome = forced, outcome
	var entries []settings.Entry
	for _, s := range r.Plan.Steps {
		if !s.Skip {
			e.Action, e.Ring = string(cmp.Or(s.Action, r.Plan.Action)), cmp.Or(s.Key, r.Plan.Key)
			e.ID, e.Before, e.After = s.ID, s.Before, s.After
			entries = append(entries, e)
		}
	}
	if len(entries) == 0 {
		return nil
	}
	return f.Dirs.Audit(entries...)
}

// AuditEntry returns an entry with the time and the origin of a change.
func (f *Factory) AuditEntry(command, reason string) settings.Entry {
	username := "unknown"
	if u, err := user.Current(); err == nil {
		username = u.Username
	}
	if named := f.Env.Getenv("RINGCTL_ACTOR"); named != "" { // every CI job runs as root or runner
		username = named
	}
	host, err := os.Hostname()
	if err != nil {
		host = "unknown"
	}
	return settings.Entry{At: f.Env.Now().UTC(), User: username, Host: host, Context: f.Cluster.ContextName,
		Command: command, Reason: reason}
}
