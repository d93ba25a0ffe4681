package traceapi

import (
	"crypto/sha256"
	"encoding/hex"
	"time"
)

// The paths about limits. A GET concerns every tenant that the token and the header X-Scope-OrgID permit.
const (
	// Overrides lists the temporary overrides on GET, and takes an [OverrideRequest] on PUT. DELETE of Overrides + "/"
	// + an ID lifts one. Each response is an [OverrideList].
	Overrides = Prefix + "overrides"
	Limits    = Prefix + "limits" // GET returns a [LimitList]
)

// DefaultOverrideTime is how long an override lasts unless its request says otherwise.
const DefaultOverrideTime = time.Hour

// Override is a temporary change that an operator has made for a tenant. It sets the limit Key, or else it blocks the
// queries that have Form.
type Override struct {
	// ID depends only on the tenant and the key or form, so a second override of the same thing replaces the first.
	ID string `json:"id"`
	// Tenant has several tenants, separated by "|", for the block of a query over all of them.
	Tenant string    `json:"tenant"`
	Key    string    `json:"key,omitempty"`
	Value  string    `json:"value,omitempty"`
	Form   string    `json:"form,omitempty"`
	Reason string    `json:"reason"`
	Actor  string    `json:"actor"`
	Since  time.Time `json:"since"`
	Until  time.Time `json:"until"`
}

// IsBlock reports whether the override blocks queries.
func (o *Override) IsBlock() bool { return o.Key == "" }

// FormID returns the ID of a tenant's queries with a form, which is also the ID of their block.
func FormID(tenant, form string) string { return shortID("form", tenant, form) }

// LimitID returns the ID of the override of a tenant's limit.
func LimitID(tenant, key string) string { return shortID("limit", tenant, key) }

func shortID(kind, tenant, subject string) string {
	sum := sha256.Sum256([]byte(kind + "\x00" + tenant + "\x00" + subject))
	return hex.EncodeToString(sum[:6])
}

// OverrideRequest blocks the form of Query, or sets Limits of Tenant.
type OverrideRequest struct {
	// Query is the ID of a query or of a form. With Tenant, it must be one of that tenant.
	Query  string `json:"query,omitempty"`
	Tenant string `json:"tenant,omitempty"`
	// Limits has values as in the overrides file, by keys such as "ingestion.rate_limit_bytes".
	Limits map[string]string `json:"limits,omitempty"`
	// Reason is required. The caller of a blocked query sees it.
	Reason string `json:"reason"`
	// Seconds is how long the override lasts; 0 is an hour.
	Seconds float64 `json:"seconds,omitempty"`
}

// LiftRequest ends an override early.
type LiftRequest struct {
	Reason string `json:"reason,omitempty"`
}

// OverrideList lists the overrides that are in force, or those that a request has made or lifted.
type OverrideList struct {
	Overrides []Override `json:"overrides"`
	// Missing names the processes that have not confirmed a change. They apply it when they next read the bucket.
	Missing []string `json:"missing,omitempty"`
}

// Limit is the value of a limit that is in force.
type Limit struct {
	Key    string      `json:"key"`
	Value  string      `json:"value"`
	Source LimitSource `json:"source"`
	// Until and Reason belong to a temporary override.
	Until  time.Time `json:"until,omitzero"`
	Reason string    `json:"reason,omitempty"`
}

// LimitSource is the place that sets a limit.
type LimitSource string

// The sources of limits. Each one replaces those before it.
const (
	SourceDefault   LimitSource = "default"
	SourceConfig    LimitSource = "configuration"
	SourceWildcard  LimitSource = "file-wildcard" // the entry "*" of the overrides file
	SourceFile      LimitSource = "file"          // the tenant's entry
	SourceTemporary LimitSource = "temporary"
)

// LimitList has the limits of all tenants, as one query-frontend knows them.
type LimitList struct {
	// Shared applies to every tenant. Tenants has the limits that replace some of them.
	Shared  []Limit            `json:"shared"`
	Tenants map[string][]Limit `json:"tenants"`
}

// Of returns all limits of a tenant.
func (l *LimitList) Of(tenant string) []Limit {
	limits := append([]Limit{}, l.Shared...)
	for _, own := range l.Tenants[tenant] {
		for i := range limits {
			if limits[i].Key == own.Key {
				limits[i] = own
			}
		}
	}
	return limits
}
