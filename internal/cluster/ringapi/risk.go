package ringapi

// Risk is a condition that a process has found, and that needs action although requests may still succeed.
type Risk struct {
	Kind string `json:"kind"`
	Text string `json:"text"`
}

// The kinds of a [Risk]. Each is the ID of a finding of ringctl doctor.
const (
	RiskBackup         = "backup-old"
	RiskCertificate    = "certificate-expiring"
	RiskDiskLost       = "disk-lost"
	RiskKafkaRetention = "kafka-retention"
	RiskKafkaTopic     = "kafka-topic"
	RiskOverrides      = "overrides-refused"
	RiskRetention      = "retention-cut-short"
	RiskSharedBucket   = "bucket-shared"
)
