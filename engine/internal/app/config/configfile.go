package config

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/engine/internal/app/tempoconfig"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// maxConfigSize bounds a configuration file.
const maxConfigSize = 4 << 20

// ReadFile applies the YAML file at path to cfg. With expand, it first
// replaces ${VAR} and ${VAR:default} from the environment. Keys that only Tempo has
// become warnings. The error lists every other unknown key and wrong type with its
// line and the nearest known key.
func ReadFile(cfg *Config, path string, expand bool) error {
	text, err := readConfig(path)
	if err != nil {
		return err
	}
	cfg.file = path
	if expand {
		expanded, warnings := expandEnv(string(text), os.LookupEnv)
		text, cfg.warnings = []byte(expanded), append(cfg.warnings, warnings...)
	}
	if err := Parse(cfg, text); err != nil {
		return fmt.Errorf("config %s:\n%w", path, err)
	}
	return nil
}

// readConfig returns the text of a configuration file.
func readConfig(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("config: %w", err)
	}
	defer f.Close() //nolint:errcheck // only read
	text, err := io.ReadAll(io.LimitReader(f, maxConfigSize+1))
	if err != nil {
		return nil, fmt.Errorf("config: read %s: %w", path, err)
	}
	if len(text) > maxConfigSize {
		return nil, fmt.Errorf("config: %s is larger than %d bytes", path, maxConfigSize)
	}
	return text, nil
}

// Parse applies YAML text to cfg, see [ReadFile].
func Parse(cfg *Config, text []byte) error {
	var doc yaml.Node
	if err := yaml.Unmarshal(text, &doc); err != nil {
		return err
	}
	if len(doc.Content) == 0 {
		return nil
	}
	root, flagTarget := doc.Content[0], cfg.Target
	cfg.warnings = append(cfg.warnings, tempoconfig.Adapt(root, schema())...)
	enableEmptyReceivers(root)
	var problems []error
	unknownKeys(root, reflect.TypeFor[Config](), "", &problems)
	if err := root.Decode(cfg); err != nil {
		wrong := yamltree.WrongValues(root, reflect.TypeFor[Config]())
		if len(wrong) == 0 {
			return err
		}
		problems = append(problems, wrong...)
	}
	if kafka := cfg.Distributor.Receivers.Kafka; kafka != nil {
		kafka.SetDefaults()
	}
	for _, l := range Listeners(cfg) {
		cfg.warnings = append(cfg.warnings, l.Warnings()...)
	}
	cfg.Target = tempoconfig.CurrentTarget(cfg.Target)
	microservices := cfg.Target != TargetAll || flagTarget != TargetAll
	if cfg.Ingest.Kafka.Address != "" && microservices && yamltree.Get(root, "distributor", "write_path") == nil {
		cfg.Distributor.WritePath = PathKafka
		cfg.warnings = append(cfg.warnings, "spans are written to Kafka, because ingest.kafka.address is set; distributor.write_path selects another write path")
	}
	note := func(inFile *bool, path ...string) {
		n := yamltree.Get(root, path...)
		*inFile = *inFile || n != nil && n.ShortTag() != "!!null"
	}
	note(&cfg.Worker.retentionInFile, "backend_worker", "compaction", "block_retention")
	note(&cfg.Worker.tenantRetentionInFile, "overrides", "defaults", "compaction", "block_retention")
	note(&cfg.Frontend.maxMetricsInFile, "query_frontend", "metrics_max_duration")
	note(&cfg.Frontend.maxSearchInFile, "query_frontend", "max_duration")
	note(&cfg.Worker.settleInFile, "backend_worker", "compaction", "compaction_settle")
	if n := yamltree.Get(root, "ring_admin", "token_file"); n != nil {
		cfg.RingAdmin.tokenLine = n.Line
	}
	return errors.Join(problems...)
}

// schema describes Config for the translation of Tempo's keys.
func schema() tempoconfig.Schema {
	s := tempoconfig.Schema{Type: reflect.TypeFor[Config]()}
	for i := range RingTable {
		s.Rings = append(s.Rings, RingTable[i].Config)
	}
	return s
}

// unknownKeys reports the keys of a mapping that its struct does not have.
func unknownKeys(n *yaml.Node, t reflect.Type, path string, problems *[]error) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch {
	case n.Kind == yaml.SequenceNode && t.Kind() == reflect.Slice:
		for _, c := range n.Content {
			unknownKeys(c, t.Elem(), path, problems)
		}
	case n.Kind == yaml.MappingNode && t.Kind() == reflect.Map:
		for i := 0; i+1 < len(n.Content); i += 2 {
			unknownKeys(n.Content[i+1], t.Elem(), path+n.Content[i].Value+".", problems)
		}
	case n.Kind == yaml.MappingNode && t.Kind() == reflect.Struct:
		known := map[string]reflect.Type{}
		others := yamltree.Fields(t, known)
		for i := 0; i+1 < len(n.Content); i += 2 {
			key := n.Content[i]
			if ft := cmp.Or(known[key.Value], others); ft != nil {
				unknownKeys(n.Content[i+1], ft, path+key.Value+".", problems)
				continue
			}
			if advice := tempoconfig.Unsupported(path + key.Value); advice != "" {
				*problems = append(*problems, fmt.Errorf("line %d: %s%s is not supported; %s", key.Line, path, key.Value, advice))
				continue
			}
			*problems = append(*problems, fmt.Errorf("line %d: unknown key %s%s%s", key.Line, path, key.Value, suggest(key.Value, known)))
		}
	}
}

func suggest(key string, known map[string]reflect.Type) string {
	best, bestDist := "", 1+len(key)/2
	for name := range known {
		if d := humanize.EditDistance(key, name, bestDist); d < bestDist || d == bestDist && best != "" && name < best {
			best, bestDist = name, d
		}
	}
	if best == "" {
		names := slices.Sorted(maps.Keys(known))
		return "; known here: " + strings.Join(names, ", ")
	}
	return "; did you mean " + best + "?"
}

// String returns the configuration as YAML, without secrets.
func (c *Config) String() string {
	var b strings.Builder
	enc := yaml.NewEncoder(&b)
	enc.SetIndent(2)
	if err := enc.Encode(c); err != nil {
		return "config: " + err.Error()
	}
	return b.String()
}
