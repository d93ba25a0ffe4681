package ringapi

// Requests is a kind of request that clients send.
type Requests string

// The kinds of requests.
const (
	RequestsWrites  Requests = "writes"
	RequestsQueries Requests = "queries"
)

// CheckState classifies the ability of a process to serve a request now.
type CheckState string

// The states of a check.
const (
	// CheckUnknown is the state of a process that has just started.
	CheckUnknown CheckState = "unknown"
	CheckPasses  CheckState = "passes"
	CheckFails   CheckState = "fails"
	// CheckFailsAlone says that the check of another process passes. The process is then not ready.
	CheckFailsAlone CheckState = "fails-alone"
)

// Check is the result of the check that each distributor and query-frontend repeats every few seconds.
type Check struct {
	Requests Requests   `json:"requests"`
	State    CheckState `json:"state"`
	// Error is the reason for a failure. It names no tenant.
	Error string `json:"error,omitempty"`
}

// Fails reports whether the process cannot serve, alone or not.
func (c Check) Fails() bool { return c.State == CheckFails || c.State == CheckFailsAlone }
