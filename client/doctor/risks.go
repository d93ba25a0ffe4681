package doctor

import (
	"cmp"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/ringapi"
)

// riskRules returns the rules for what tempod has found itself, see [ringapi.Risk].
func riskRules() []Rule {
	return []Rule{
		{ID: ringapi.RiskBackup, Severity: model.Warning, Title: "The last complete backup is old", views: risks,
			Why: "tempod backup has run for this installation, but has not been complete within " +
				"backend_worker.max_backup_age. A lost disk would take all spans since then.",
			Cure: "Run the backup by hand, and read its output. If you back up less often, raise the setting; " +
				"0s turns the check off."},
		{ID: ringapi.RiskCertificate, Severity: model.Warning, Title: "A certificate is expiring", views: risks,
			Why: "Less than a sixth of its validity is left, and less than 30 days. After its end, senders and other " +
				"nodes cannot open new connections, although the process stays ready.",
			Cure: "Replace the file, or repair what renews it. Listeners reload it without a restart."},
		{ID: ringapi.RiskRetention, Severity: model.Warning, Title: "Far less is kept than the retention", views: risks,
			Why: "Within the last six hours, min_free_disk_percent or max_stored_bytes has deleted a block before a " +
				"quarter of its retention, or within a day if that has no limit. Senders notice nothing.",
			Cure: "Enlarge the disk or the limit, or remove other files from the disk. If the short history is " +
				"intended, lower block_retention to match it."},
		{ID: ringapi.RiskSharedBucket, Severity: model.Warning, Title: "Two installations use one bucket", views: risks,
			Why: "A backend worker that is not in this ring works on the same bucket. While both run, the longer " +
				"retention applies. Once one stops, the other applies its own to all blocks.",
			Cure: "Stop the installation with the shorter retention first, and give it a bucket or prefix of its " +
				"own. If both should be one cluster, check memberlist.join_members."},
	}
}

// risks reports each text once, because all processes may share a bucket or a certificate.
func risks(p *diagnosis, r Rule) {
	seen := map[string]bool{}
	for _, process := range p.processes() {
		for _, risk := range cmp.Or(process.Report, new(ringapi.Node)).Risks {
			if risk.Kind == r.ID && !seen[risk.Text] {
				seen[risk.Text] = true
				p.add(r, nil, Finding{Subject: process.DisplayName(), Cause: model.Printable(risk.Text)})
			}
		}
	}
}
