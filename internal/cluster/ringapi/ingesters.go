package ringapi

// IngesterView describes how a process uses the ring of the ingesters. A process that reports it follows read-only
// instances and the marks of package ring.
type IngesterView struct {
	// Owners is equal in processes that place spans alike; "" if the process does not read the ring.
	Owners string `json:"owners,omitempty"`
	// ReadOnly are the instances to which it writes nothing, and Drained those that it does not query either.
	ReadOnly []string `json:"readOnly,omitempty"`
	Drained  []string `json:"drained,omitempty"`
	// ShardSize is the default number of ingesters or partitions of a tenant, 0 for all. ShardSizes has the tenants that differ,
	// and those with a shard and recent spans here.
	ShardSize  int            `json:"shardSize,omitempty"`
	ShardSizes map[string]int `json:"shardSizes,omitempty"`
	// ShardsHidden is true if ShardSizes lacks tenants that the caller may not see.
	ShardsHidden bool `json:"shardsHidden,omitempty"`
	// Own describes the ingester of the process; nil if it runs none.
	Own *IngesterStatus `json:"own,omitempty"`
}

// IngesterStatus describes the spans of an ingester.
type IngesterStatus struct {
	// Uncopied are the ingesters whose spans it has not copied since the last change of the owners.
	Uncopied []string `json:"uncopied,omitempty"`
	// NotUploaded is the number of bytes that are in no block of the bucket.
	NotUploaded int64 `json:"notUploadedBytes"`
	// UploadError is the reason why the last upload of a read-only ingester failed.
	UploadError string `json:"uploadError,omitempty"`
	// Uploads are the blocks of a read-only ingester that queries may not know yet.
	Uploads []Upload `json:"uploads,omitempty"`
}

// Upload is a recently uploaded block. One without an ID stands for blocks that are not listed.
type Upload struct {
	Tenant string  `json:"tenant,omitempty"`
	Block  string  `json:"block,omitempty"`
	Age    float64 `json:"ageSeconds"`
}

// MaxUploads bounds [IngesterStatus].Uploads, so that they fit a [BlockQuery].
const MaxUploads = 512

// BlockQuery selects the blocks that [Node].UnknownBlocks counts.
type BlockQuery struct {
	Uploads []Upload `json:"uploads"`
}
