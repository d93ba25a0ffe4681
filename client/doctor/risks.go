package doctor

import (
	"cmp"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// riskRules returns the rules for what tempod has found itself, see [ringapi.Risk].
func riskRules() []Rule {
	return []Rule{
		{ID: ringapi.RiskBackup, Severity: model.Warning, Title: "The last complete backup is old", views: risks},
		{ID: ringapi.RiskCertificate, Severity: model.Warning, Title: "A certificate is expiring", views: risks},
		{ID: ringapi.RiskDiskLost, Severity: model.Warning, Title: "A process has ended without uploading its spans",
			views: risks},
		{ID: ringapi.RiskKafkaRetention, Severity: model.Warning, Title: "Kafka is about to delete spans", views: risks},
		{ID: ringapi.RiskKafkaTopic, Severity: model.Warning, Title: "The Kafka topic is unsafe or refused", views: risks},
		{ID: ringapi.RiskOverrides, Severity: model.Warning, Title: "The overrides file is not in use", views: risks},
		{ID: ringapi.RiskRetention, Severity: model.Warning, Title: "Traces are deleted long before their retention ends",
			views: risks},
		{ID: ringapi.RiskSharedBucket, Severity: model.Warning, Title: "Two installations use one bucket",
			views: risks},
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
