package traceapi

// UnkeptTraces is the path of [Unkept].
const UnkeptTraces = Prefix + "unkept"

// Unkept describes the traces of a tenant that tempod accepts, but does not keep.
type Unkept struct {
	Deleted   []string `json:"deleted_trace_ids"`
	Retention int64    `json:"retention_seconds"` // 0 for no limit
}
