package config

import (
	"slices"
	"strings"
)

// StoreMulti is the store that combines two others.
const StoreMulti = "multi"

// MultiConfig keeps a ring in two stores while a cluster moves from one to the other.
type MultiConfig struct {
	Primary   string `yaml:"primary"`        // the store that is read and written: memberlist, consul, etcd
	Secondary string `yaml:"secondary"`      // the other store
	Mirror    bool   `yaml:"mirror_enabled"` // repeat each change in the secondary store
}

// Stores returns the store from which the ring is read, followed by the one that mirrors it, if any.
func (k *KVStoreConfig) Stores() []string {
	switch {
	case k.Store != StoreMulti:
		return []string{k.Store}
	case k.Multi.Mirror:
		return []string{k.Multi.Primary, k.Multi.Secondary}
	}
	return []string{k.Multi.Primary}
}

func (p *problems) kvStore(key string, k *KVStoreConfig) {
	p.oneOf(key+".store", k.Store, "memberlist", "consul", "etcd", "inmemory", StoreMulti)
	p.etcd(key+".etcd", &k.Etcd)
	if k.Store != StoreMulti {
		p.check(!k.Multi.Mirror, "%s.multi.mirror_enabled needs store: multi", key)
		return
	}
	p.oneOf(key+".multi.primary", k.Multi.Primary, "memberlist", "consul", "etcd")
	p.oneOf(key+".multi.secondary", k.Multi.Secondary, "memberlist", "consul", "etcd")
	p.check(k.Multi.Primary != k.Multi.Secondary || k.Multi.Primary == "", "%s.multi: primary and secondary must differ", key)
}

// ExcludedZones returns the zones whose ingesters receive no spans.
func ExcludedZones(c *Config) []string {
	return strings.FieldsFunc(c.Ingester.Lifecycler.Ring.ExcludedZones, func(r rune) bool { return r == ',' || r == ' ' })
}

// excluded reports whether the zone of this process is excluded.
func (c *Config) excluded() bool { return slices.Contains(ExcludedZones(c), c.Instance.Zone) }
