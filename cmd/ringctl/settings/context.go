package settings

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/support/durable"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/support/secret"
	"github.com/ringctl/ringctl/internal/support/textfile"
)

// Duration is a time.Duration written as text like "1m30s" in YAML and JSON.
type Duration time.Duration

// MarshalText implements encoding.TextMarshaler.
func (d Duration) MarshalText() ([]byte, error) { return []byte(time.Duration(d).String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Duration) UnmarshalText(b []byte) error {
	v, err := humanize.ParseDuration(string(b))
	if err != nil {
		return fmt.Errorf("invalid duration %q: %w", b, err)
	}
	*d = Duration(v)
	return nil
}

// TLS names the files of a TLS configuration.
type TLS struct {
	Enabled    bool   `yaml:"enabled,omitempty" json:"enabled,omitempty"`
	CA         string `yaml:"ca,omitempty" json:"ca,omitempty"`
	Cert       string `yaml:"cert,omitempty" json:"cert,omitempty"`
	Key        string `yaml:"key,omitempty" json:"key,omitempty"`
	ServerName string `yaml:"serverName,omitempty" json:"serverName,omitempty"`
	Insecure   bool   `yaml:"insecureSkipVerify,omitempty" json:"insecureSkipVerify,omitempty"`
	// SecretFile contains the cluster secret of tempod. It replaces all other fields.
	SecretFile string `yaml:"clusterSecretFile,omitempty" json:"clusterSecretFile,omitempty"`
	// KubeSecret is a Kubernetes Secret with tls.crt, tls.key and ca.crt. It replaces CA, Cert and Key.
	KubeSecret string `yaml:"kubeSecret,omitempty" json:"kubeSecret,omitempty"`
}

// Ring overrides the settings of one ring.
type Ring struct {
	ReplicationFactor int      `yaml:"replicationFactor,omitempty" json:"replicationFactor,omitempty"`
	ZoneAware         *bool    `yaml:"zoneAware,omitempty" json:"zoneAware,omitempty"`
	HeartbeatTimeout  Duration `yaml:"heartbeatTimeout,omitempty" json:"heartbeatTimeout,omitempty"`
	Stateless         bool     `yaml:"stateless,omitempty" json:"stateless,omitempty"`
}

// Context describes how to connect to one cluster.
type Context struct {
	Seeds            []string        `yaml:"seeds,omitempty" json:"seeds,omitempty"`
	HTTP             []string        `yaml:"http,omitempty" json:"http,omitempty"`
	Kube             string          `yaml:"kube,omitempty" json:"kube,omitempty"`
	Etcd             []string        `yaml:"etcd,omitempty" json:"etcd,omitempty"`
	Consul           string          `yaml:"consul,omitempty" json:"consul,omitempty"`
	KVPrefixes       []string        `yaml:"kvPrefixes,omitempty" json:"kvPrefixes,omitempty"`
	KubeSelector     string          `yaml:"kubeSelector,omitempty" json:"kubeSelector,omitempty"`
	KafkaStatus      []string        `yaml:"kafkaStatus,omitempty" json:"kafkaStatus,omitempty"`
	Label            string          `yaml:"label,omitempty" json:"label,omitempty"`
	Product          string          `yaml:"product,omitempty" json:"product,omitempty"`
	TLS              TLS             `yaml:"tls,omitempty" json:"tls,omitzero"`
	Timeout          Duration        `yaml:"timeout,omitempty" json:"timeout,omitempty"`
	HeartbeatTimeout Duration        `yaml:"heartbeatTimeout,omitempty" json:"heartbeatTimeout,omitempty"`
	Rings            map[string]Ring `yaml:"rings,omitempty" json:"rings,omitempty"`
	// ReplicationFactor and ZoneAware apply to the rings that have no value in Rings.
	ReplicationFactor int      `yaml:"replicationFactor,omitempty" json:"replicationFactor,omitempty"`
	ZoneAware         *bool    `yaml:"zoneAware,omitempty" json:"zoneAware,omitempty"`
	ExtendWrites      *bool    `yaml:"extendWrites,omitempty" json:"extendWrites,omitempty"`
	HTTPPorts         []int    `yaml:"httpPorts,omitempty" json:"httpPorts,omitempty"`
	AssumeReady       bool     `yaml:"assumeReady,omitempty" json:"assumeReady,omitempty"`
	AssumeFlushed     []string `yaml:"assumeFlushed,omitempty" json:"assumeFlushed,omitempty"`
	LeaseStore        string   `yaml:"leaseStore,omitempty" json:"leaseStore,omitempty"`
	KafkaConfig       string   `yaml:"kafkaConfig,omitempty" json:"kafkaConfig,omitempty"`
	// Traces is used by ringctl traces and the dashboard.
	Traces Traces `yaml:"traces,omitempty" json:"traces,omitzero"`
	// ReadOnly refuses every change through this context.
	ReadOnly bool `yaml:"readOnly,omitempty" json:"readOnly,omitempty"`
}

// Addresses returns where the cluster is.
func (c *Context) Addresses() string {
	switch {
	case c.Kube != "":
		return "kube:" + c.Kube
	case c.Consul != "":
		return "consul:" + c.Consul
	case len(c.Etcd) > 0:
		return "etcd:" + strings.Join(c.Etcd, ",")
	}
	return secret.HideInURLs(strings.Join(append(slices.Clone(c.Seeds), c.HTTP...), ","))
}

// File is the context file.
type File struct {
	Current  string             `yaml:"current,omitempty"`
	Contexts map[string]Context `yaml:"contexts"`
}

// Dirs are the directories of one user. Each is "" if the environment does not name it.
type Dirs struct {
	Config, State string
}

// FindDirs returns the directories that the XDG variables select, or else those in the home directory.
func FindDirs(getenv func(string) string) Dirs {
	home := cmp.Or(getenv("HOME"), getenv("USERPROFILE")) // Windows has only the second
	dir := func(name, fallback string) string {
		if d := getenv(name); filepath.IsAbs(d) {
			return filepath.Join(d, "ringctl")
		}
		if home == "" {
			return ""
		}
		return filepath.Join(home, fallback, "ringctl")
	}
	return Dirs{Config: dir("XDG_CONFIG_HOME", ".config"), State: dir("XDG_STATE_HOME", ".local/state")}
}

// makeDir creates a directory below root, which is one of [Dirs]. variable names root in the environment.
func makeDir(root, variable, below string) error {
	if root == "" {
		return fmt.Errorf("there is no directory for the contexts file: set HOME or %s", variable)
	}
	return os.MkdirAll(filepath.Join(root, below), 0o700)
}

// Path returns the path of the context file.
func (d Dirs) Path() string { return filepath.Join(d.Config, "config.yaml") }

// maxFile bounds the context file.
const maxFile = 1 << 20

// Load reads the context file. It returns an empty file if there is none, and rejects unknown keys.
func (d Dirs) Load() (*File, error) {
	f := &File{Contexts: map[string]Context{}}
	if d.Config == "" {
		return f, nil
	}
	raw, err := textfile.Read(d.Path())
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read contexts: %w", err)
	}
	if len(raw) > maxFile {
		return nil, fmt.Errorf("read contexts: %s is larger than %d bytes", d.Path(), maxFile)
	}
	dec := yaml.NewDecoder(bytes.NewReader(raw))
	dec.KnownFields(true)
	if err := dec.Decode(f); err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("read contexts: %s: %w", d.Path(), err)
	}
	var more any
	if err := dec.Decode(&more); more != nil || (err != nil && !errors.Is(err, io.EOF)) {
		return nil, fmt.Errorf("read contexts: %s has a second YAML document; move its contexts into the first", d.Path())
	}
	if f.Contexts == nil {
		f.Contexts = map[string]Context{}
	}
	return f, nil
}

// Save replaces the context file atomically.
func (d Dirs) Save(f *File) error {
	raw, err := yaml.Marshal(f)
	if err != nil {
		return fmt.Errorf("write contexts: %w", err)
	}
	if err := makeDir(d.Config, "XDG_CONFIG_HOME", ""); err != nil {
		return fmt.Errorf("write contexts: %w", err)
	}
	if err := durable.WriteFile(d.Path(), raw); err != nil {
		return fmt.Errorf("write contexts: %w", err)
	}
	return nil
}

// Names returns the sorted names of the contexts.
func (f *File) Names() []string {
	return slices.Sorted(maps.Keys(f.Contexts))
}
