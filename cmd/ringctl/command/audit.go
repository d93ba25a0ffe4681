package command

import (
	"fmt"
	"os"
	"os/user"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/cmd/ringctl/settings"
)

// audit writes one line per changed entry to the audit log.
func (o *changeOptions) audit(r *client.Result, command string, failure error) error {
	username := "unknown"
	if u, err := user.Current(); err == nil {
		username = u.Username
	}
	host, err := os.Hostname()
	if err != nil {
		host = "unknown"
	}
	outcome := fmt.Sprintf("converged on %d of %d", r.Converged, r.Total)
	if failure != nil {
		outcome = failure.Error()
	}
	var entries []settings.Entry
	for _, s := range r.Plan.Steps {
		if !s.Skip {
			entries = append(entries, settings.Entry{At: o.env.Now().UTC(), User: username, Host: host, Context: o.cluster.contextName, Command: command,
				Reason: o.reason, Action: string(r.Plan.Action), Ring: r.Plan.Key, ID: s.ID, Before: s.Before, After: s.After, Forced: o.force, Outcome: outcome})
		}
	}
	if len(entries) == 0 {
		return nil
	}
	return o.dirs.Audit(entries...)
}
