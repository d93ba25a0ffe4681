package config

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/engine/internal/app/tempoconfig"
	"github.com/ringctl/ringctl/internal/support/secret"
	"github.com/ringctl/ringctl/internal/support/textfile"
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
		expanded, warnings, err := expandEnv(string(text), os.LookupEnv)
		if err != nil {
			return fmt.Errorf("config %s:\n%w", path, err)
		}
		text, cfg.warnings = []byte(expanded), append(cfg.warnings, warnings...)
	} else if line, isSet := findReference(string(text), os.LookupEnv); line > 0 {
		cfg.unexpanded = fmt.Errorf("line %d refers to a variable, which is replaced only with --config.expand-env; "+
			"add that flag, and write $${ where you mean the text ${", line)
		if isSet {
			return fmt.Errorf("config %s:\n%w", path, cfg.unexpanded)
		}
		cfg.warnings = append(cfg.warnings, cfg.unexpanded.Error())
	}
	if err := Parse(cfg, text); err != nil {
		return fmt.Errorf("config %s:\n%w", path, errors.Join(err, cfg.unexpanded))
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
	text, err := io.ReadAll(io.LimitReader(textfile.NewReader(f), maxConfigSize+1))
	if err != nil {
		return nil, fmt.Errorf("config: read %s: %w", path, err)
	}
	if len(text) > maxConfigSize {
		return nil, fmt.Errorf("config: %s is larger than %d bytes", path, maxConfigSize)
	}
	if bytes.HasPrefix(text, []byte("GET /status/config")) { // the title of Tempo's page becomes a comment
		text = append([]byte("# "), text...)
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
	root := doc.Content[0]
	yamltree.Resolve(root)
	if disabled := yamltree.Get(root, "compactor", "disabled"); disabled != nil {
		_ = disabled.Decode(&cfg.Worker.compactorDisabled) // a wrong type is reported under the key's new name
	}
	warnings, problems := tempoconfig.Adapt(root, schema())
	cfg.warnings = append(cfg.warnings, warnings...)
	enableEmptyReceivers(root)
	problems = append(problems, yamltree.Decode(root, cfg))
	notePlainText(cfg, root)
	if kafka := cfg.Distributor.Receivers.Kafka; kafka != nil {
		kafka.SetDefaults()
	}
	for _, l := range Listeners(cfg) {
		cfg.warnings = append(cfg.warnings, l.Warnings()...)
	}
	cfg.Target = tempoconfig.CurrentTarget(cfg.Target)
	if cfg.Ingest.Kafka.Address != "" && yamltree.Get(root, "distributor", "write_path") == nil {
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
	note(&cfg.chosen.zoneAwareness, "ingester", "lifecycler", "ring", "zone_awareness_enabled")
	note(&cfg.chosen.sharedWithTempo, "storage", "trace", "shared_with_tempo")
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

// String returns the configuration as YAML, without secrets.
func (c *Config) String() string {
	var root yaml.Node
	if err := root.Encode(c); err != nil {
		return "config: " + err.Error()
	}
	hideParameters(&root)
	if c.Worker.tenantRetentionInFile { // the encoder leaves a zero out, but a zero that is written means for ever
		zero := &yaml.Node{Kind: yaml.ScalarNode, Value: "0s"}
		yamltree.Add(&root, []string{"overrides", "defaults", "compaction", "block_retention"}, zero)
	}
	var b strings.Builder
	enc := yaml.NewEncoder(&b)
	enc.SetIndent(2)
	if err := enc.Encode(&root); err != nil {
		return "config: " + err.Error()
	}
	return secret.HideInURLs(b.String())
}

// hideParameters hides the values in the maps of further parameters for OAuth. Their type is that of plain text, but
// providers want passwords and assertions there.
func hideParameters(n *yaml.Node) {
	for _, child := range n.Content {
		hideParameters(child)
	}
	for _, key := range []string{"endpoint_params", "sasl_oauthbearer_extensions"} {
		if parameters := yamltree.Get(n, key); parameters != nil {
			for i := 1; i < len(parameters.Content); i += 2 {
				value := parameters.Content[i]
				value.SetString(Secret(value.Value).String())
			}
		}
	}
}
