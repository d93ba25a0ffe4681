package command

import (
	"cmp"
	"fmt"
	"os"
	"os/user"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/cmd/ringctl/settings"
)

// audit writes one line per changed entry to the audit log.
func (f *factory) audit(r *client.Result, command, reason string, forced bool, failure error) error {
	outcome := fmt.Sprintf("converged on %d of %d", r.Converged, r.Total)
	if failure != nil {
		outcome = failure.Error()
	}
	e := f.auditEntry(command, reason)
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
	return f.dirs.Audit(entries...)
}

// auditEntry returns an entry with the time and the origin of a change.
func (f *factory) auditEntry(command, reason string) settings.Entry {
	username := "unknown"
	if u, err := user.Current(); err == nil {
		username = u.Username
	}
	host, err := os.Hostname()
	if err != nil {
		host = "unknown"
	}
	return settings.Entry{At: f.env.Now().UTC(), User: username, Host: host, Context: f.cluster.contextName, Command: command, Reason: reason}
}
