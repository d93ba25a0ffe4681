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
	// Placement is nil in releases whose processes each use their own replication factor.
	Placement *Placement `json:"placement,omitempty"`
}

// Placement has the settings by which a process places spans, apart from the rings.
type Placement struct {
	// Factor is the replication factor in its configuration. The highest one of all ingesters is in force.
	Factor int `json:"factor"`
	// Shards and Paths identify the shard sizes and the write paths of all tenants, as the process has read them.
	Shards string `json:"shards"`
	Paths  string `json:"paths"`
	// FewestCopies is set by an ingester while spans of an earlier placement may have only so many copies.
	FewestCopies int `json:"fewestCopies,omitempty"`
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
