package traces

import "github.com/spf13/cobra"

// auditTraces writes a change of traces to the local audit log. The server has the record that counts.
func (o *Options) auditTraces(c *cobra.Command, action, id, reason string, failure error) {
	entry := o.AuditEntry(c.CommandPath(), reason)
	entry.Action, entry.ID, entry.Outcome = action, id, "done"
	if failure != nil {
		entry.Outcome = failure.Error()
	}
	if err := o.Dirs.Audit(entry); err != nil {
		o.Out.Message("warning: the request could not be written to the audit log: %v", err)
	}
}
