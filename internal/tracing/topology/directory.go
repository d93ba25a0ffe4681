package topology

import (
	"cmp"
	"net/netip"
	"strings"
)

// Directory gives each dependency one name. Clients leave out the port, the product or the domain, or only know an
// IP address. The directory fills in such a part if all other spellings agree on it, so two databases on one host, or
// on two hosts, stay apart.
type Directory map[fact]string

// fact names a property of the peers that share a key. Its value in a directory is "" if the peers disagree.
type fact struct{ property, key string }

func (d Directory) learn(property, key, value string) {
	if key == "" || value == "" {
		return
	}
	if other, ok := d[fact{property, key}]; ok && other != value {
		value = ""
	}
	d[fact{property, key}] = value
}

// NewDirectory returns the directory of some spellings. Each step uses the results of the earlier steps, so the order
// of the peers does not matter.
func NewDirectory(peers []Peer) Directory {
	d := Directory{}
	for _, p := range peers {
		if p.IsQueue {
			d.learn("topic", p.System, p.Name)
		} else if short, _, ok := strings.Cut(p.Host, "."); ok && p.System != "" && !isIP(p.Host) {
			d.learn("domain", p.System+" "+short, p.Host)
		}
	}
	for _, p := range peers {
		if p = d.withDomain(p); !p.IsQueue && !isIP(p.Host) {
			d.learn("host", p.IP, p.Host)
		}
	}
	for _, p := range peers {
		if p = d.withHost(p); !p.IsQueue && p.Host != "" {
			d.learn("port", p.System+" "+p.Host, p.Port)
			d.learn("system", p.Host+" "+p.Port, p.System)
			d.learn("alias", p.Host+" "+p.Port, p.Alias)
			d.learn("server", p.System+" "+p.Name, p.Host)
		}
	}
	return d
}

func isIP(host string) bool {
	_, err := netip.ParseAddr(host)
	return err == nil
}

func (d Directory) withDomain(p Peer) Peer {
	p.Host = cmp.Or(d[fact{"domain", p.System + " " + p.Host}], p.Host)
	return p
}

func (d Directory) withHost(p Peer) Peer {
	p.Host = cmp.Or(d[fact{"host", p.Host}], p.Host)
	return d.withDomain(p)
}

// Resolve returns the complete spelling of a peer.
func (d Directory) Resolve(p Peer) Peer {
	if p.IsQueue {
		p.Name = cmp.Or(p.Name, d[fact{"topic", p.System}])
		return p
	}
	p = d.withHost(p)
	if p.Host == "" && p.System != "" {
		p.Host = d[fact{"server", p.System + " " + p.Name}]
	}
	p.Port = cmp.Or(p.Port, d[fact{"port", p.System + " " + p.Host}])
	p.System = cmp.Or(p.System, d[fact{"system", p.Host + " " + p.Port}])
	p.Alias = cmp.Or(p.Alias, d[fact{"alias", p.Host + " " + p.Port}])
	return p
}
