package block

import (
	"encoding/json"
	"fmt"
	"time"
)

// ForeignError reports a block that this build cannot read because of its format. Such a
// block is not damaged and must be left alone.
type ForeignError struct {
	Tenant, Block string
	Format        string
	Start, End    time.Time // of its spans; zero if unknown
}

// Error implements error.
func (e *ForeignError) Error() string {
	return fmt.Sprintf("block %s of tenant %s has the unsupported format %s", e.Block, e.Tenant, e.Format)
}

// tempoFormats are the formats of Tempo that package tempoblock reads.
var tempoFormats = map[string]bool{"vParquet3": true, "vParquet4": true, "vParquet5": true}

// tempoBytesPerSpan is used to estimate the number of spans in a Tempo block.
const tempoBytesPerSpan = 100

// parseTempoMeta converts a meta.json that Tempo wrote.
func parseTempoMeta(raw []byte) (*Meta, error) {
	var t struct {
		Format          string    `json:"format"`
		BlockID         string    `json:"blockID"`
		TenantID        string    `json:"tenantID"`
		StartTime       time.Time `json:"startTime"`
		EndTime         time.Time `json:"endTime"`
		TotalObjects    int64     `json:"totalObjects"`
		Size            int64     `json:"size"`
		CompactionLevel int       `json:"compactionLevel"`
	}
	if err := json.Unmarshal(raw, &t); err != nil {
		return nil, fmt.Errorf("parse %s of Tempo: %w", MetaName, err)
	}
	if !tempoFormats[t.Format] {
		return nil, &ForeignError{Format: t.Format, Start: t.StartTime, End: t.EndTime}
	}
	return &Meta{Format: t.Format, Tenant: t.TenantID, ID: t.BlockID, Start: t.StartTime, End: t.EndTime, Created: t.EndTime, Traces: t.TotalObjects,
		Spans: t.Size / tempoBytesPerSpan, Level: t.CompactionLevel, DataBytes: t.Size, DataIndex: t.Size}, nil
}
