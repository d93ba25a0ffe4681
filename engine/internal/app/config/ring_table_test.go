package config

import (
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// TestRingTable checks that configuration, validation and ringctl know every ring of the table.
func TestRingTable(t *testing.T) {
	for i := range RingTable {
		s := &RingTable[i]
		t.Run(s.Name, func(t *testing.T) {
			if (s.Instances == nil) == (s.Partitions == nil) {
				t.Fatal("exactly one of instances and partitions must be set")
			}
			if s.Partitions != nil && RingNamed(s.Owners).Instances == nil {
				t.Errorf("owners %q is not an instance ring", s.Owners)
			}
			if got := model.ProfileOf("tempod", s.Key).Name; got != s.Name {
				t.Errorf("ringctl calls the ring %q", got)
			}
			c := Default(TargetAll, t.TempDir())
			c.Instance.ID = "node-1"
			s.KVStore(&c).Store = "memberlst"
			err := c.Validate()
			if want := s.Config + `.kvstore.store is "memberlst"`; err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("Validate: %v, want %s", err, want)
			}
			if got := valueOf(t, &c, s.Config+".kvstore.store"); got != "memberlst" {
				t.Errorf("%s.kvstore.store is %q in the printed configuration", s.Config, got)
			}
		})
	}
}

// valueOf returns the value of a key in the configuration as it is printed.
func valueOf(t *testing.T, c *Config, key string) string {
	t.Helper()
	var doc yaml.Node
	if err := yaml.Unmarshal([]byte(c.String()), &doc); err != nil {
		t.Fatal(err)
	}
	if n := yamltree.Get(doc.Content[0], strings.Split(key, ".")...); n != nil {
		return n.Value
	}
	return ""
}
