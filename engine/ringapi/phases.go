package ringapi

// Phases holds the settings of a process that a running cluster changes in several rolling restarts.
type Phases struct {
	// Stores describes each ring that the process uses, by name.
	Stores map[string]Phase `json:"stores"`
	// TLS has the values [Plain] and [Encrypted]. Label has cluster labels; it is nil without gossip.
	TLS   Phase  `json:"tls"`
	Label *Phase `json:"label,omitempty"`
	// ZoneAware and ExcludedZones are the settings of the ingester ring in its configuration.
	ZoneAware     bool     `json:"zoneAware"`
	ExcludedZones []string `json:"excludedZones,omitempty"`
}

// The values of [Phases].TLS.
const (
	Plain     = "plain"
	Encrypted = "tls"
)

// Phase is the state of one such setting. Two processes work together if each supports the value that the other one uses.
type Phase struct {
	Uses string `json:"uses"`
	// Also are the further values that it supports; with Any, all.
	Also []string `json:"also,omitempty"`
	Any  bool     `json:"any,omitempty"`
	// Problem is a reason against using a value of Also.
	Problem string `json:"problem,omitempty"`
}
