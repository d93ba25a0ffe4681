package settings

// Traces describes how to reach the traces of a cluster.
type Traces struct {
	// API is the base URL of the query API, OTLP that of the OTLP/HTTP receiver. Both are discovered if they are empty.
	API  string `yaml:"api,omitempty" json:"api,omitempty"`
	OTLP string `yaml:"otlp,omitempty" json:"otlp,omitempty"`
	// Tenant is sent as X-Scope-OrgID, the content of TokenFile as a bearer token.
	Tenant    string `yaml:"tenant,omitempty" json:"tenant,omitempty"`
	TokenFile string `yaml:"tokenFile,omitempty" json:"tokenFile,omitempty"`
}
