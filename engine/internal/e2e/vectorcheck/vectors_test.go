package vectorcheck

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// checker checks one case and returns nil if it passed.
type checker func(c json.RawMessage) error

// categories contains the checker of each category.
func categories() map[string]checker {
	return map[string]checker{
		"codec_ring":               checkCodecRing,
		"codec_partition_ring":     checkCodecPartitionRing,
		"merge_ring":               checkMergeRing,
		"merge_partition_ring":     checkMergePartitionRing,
		"remove_tombstones":        checkRemoveTombstones,
		"operations":               checkOperation,
		"health":                   checkHealth,
		"lookup_ring":              checkLookupRing,
		"lookup_partition_ring":    checkLookupPartitionRing,
		"spread_minimizing_tokens": checkSpreadTokens,
		"spread_minimizing_names":  checkSpreadNames,
		"shuffle_shard_seeds":      checkShuffleSeeds,
		"partition_state_edits":    checkPartitionEdit,

		"kv_pair":                   checkKVPair,
		"push_pull_state":           checkPushPullState,
		"kv_scenarios":              checkKVScenario,
		"node_meta":                 checkNodeMeta,
		"transport_frames":          checkTransportFrame,
		"codec_propagation_tracker": checkBeacons,
		"merge_propagation_tracker": checkMergeBeacons,

		"http_json": checkHTTPJSON,
	}
}

type vectorFile struct {
	Category string            `json:"category"`
	Cases    []json.RawMessage `json:"cases"`
}

func caseID(c json.RawMessage, n int) string {
	var id struct{ ID string }
	if err := json.Unmarshal(c, &id); err != nil || id.ID == "" {
		return fmt.Sprintf("#%d", n)
	}
	return id.ID
}

func readVectors(name string) (*vectorFile, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	var r io.Reader = file
	if strings.HasSuffix(name, ".gz") {
		if r, err = gzip.NewReader(file); err != nil {
			return nil, err
		}
	}
	var f vectorFile
	if err := json.NewDecoder(r).Decode(&f); err != nil {
		return nil, fmt.Errorf("read JSON: %w", err)
	}
	return &f, nil
}

func TestGoldenVectors(t *testing.T) {
	files, err := filepath.Glob("testdata/*.json*")
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	for _, name := range files {
		t.Run(filepath.Base(name), func(t *testing.T) {
			f, err := readVectors(name)
			if err != nil {
				t.Fatal(err)
			}
			seen[f.Category] = true
			check, ok := categories()[f.Category]
			if !ok || len(f.Cases) == 0 {
				t.Fatalf("category %q with %d cases, known: %v", f.Category, len(f.Cases), ok)
			}
			for n, c := range f.Cases {
				if err := check(c); err != nil {
					t.Errorf("%s: %v", caseID(c, n), err)
				}
			}
		})
	}
	for category := range categories() {
		if !seen[category] {
			t.Errorf("no vectors for category %s in testdata", category)
		}
	}
}
