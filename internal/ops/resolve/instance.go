// Package resolve finds the instances, rings and zones that a person means. The commands of ringctl and its dashboard
// pass every typed name through it, and hand exact names to package client.
//
// A name that matches nothing is returned unchanged, because one view is no proof that it does not exist: the
// operation, which reads all views, reports it.
package resolve

import (
	"net"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/client/model"
)

// alias is another name or an address of an instance.
type alias struct{ text, id string }

// directory holds all that the instances of a ring, or of all rings, are called.
type directory struct{ names, addresses []alias }

func newDirectory(s *model.Snapshot, ring string) *directory {
	d := &directory{}
	keys := map[string]bool{}
	for _, r := range Rings(s, ring) {
		keys[r.Key] = true
		for i := range r.Instances {
			d.addInstance(&r.Instances[i])
		}
	}
	for i := range s.Nodes {
		n := &s.Nodes[i]
		for _, entry := range n.Instances {
			if keys[path.Dir(entry)] {
				d.addNode(n, path.Base(entry))
			}
		}
		if ring == "" && len(n.Instances) == 0 && n.Running() {
			d.addNode(n, n.ProcessID())
		}
	}
	for _, c := range s.Components {
		for _, p := range c.Processes {
			if ring == "" && !IsID(s, p.ID) {
				d.addInstance(&model.Instance{ID: p.ID, Addr: p.Addr, Pod: p.Pod})
			}
		}
	}
	return d
}

func (d *directory) addInstance(i *model.Instance) {
	d.names = append(d.names, alias{i.ID, i.ID})
	d.addresses = append(d.addresses, alias{i.Addr, i.ID})
	if i.Pod != nil {
		d.names = append(d.names, alias{i.Pod.Name, i.ID})
		d.addPort(i.Addr, i.Pod.HTTPPort, i.ID)
	}
	if p := i.Process(); p != nil && p.URL != "" {
		d.addresses = append(d.addresses, alias{bare(p.URL), i.ID})
	}
}

func (d *directory) addNode(n *model.Node, id string) {
	d.names = append(d.names, alias{id, id}, alias{n.Name, id}, alias{model.TrimNodeSuffix(n.Name), id})
	d.addresses = append(d.addresses, alias{n.Addr, id})
	d.addPort(n.Addr, n.HTTPPort, id)
}

func (d *directory) addPort(addr string, port int, id string) {
	if host, _ := splitAddress(addr); port > 0 {
		d.addresses = append(d.addresses, alias{net.JoinHostPort(host, strconv.Itoa(port)), id})
	}
}

// find returns the IDs that a name stands for. The closest kind of match decides.
//
// An address with a port must match with that port. Otherwise the address of a process that has left would stand for
// its neighbour on the same machine.
func (d *directory) find(name string) []string {
	host, port := splitAddress(bare(name))
	if host == "" {
		return nil
	}
	if ids := idsWhere(d.names, func(n string) bool { return strings.EqualFold(n, host) }); len(ids) > 0 {
		return ids
	}
	ids := idsWhere(d.addresses, func(addr string) bool {
		h, p := splitAddress(addr)
		return h == host && (port == "" || p == port)
	})
	if len(ids) > 0 || isIP(host) {
		return ids
	}
	if ids := idsWhere(d.names, func(n string) bool { return sameHost(strings.ToLower(n), host) }); len(ids) > 0 {
		return ids
	}
	return idsWhere(d.addresses, func(addr string) bool {
		h, p := splitAddress(addr)
		return sameHost(h, host) && (port == "" || p == port)
	})
}

// sameHost reports whether one DNS name is the other with more of its domain. Kubernetes also names a pod by its IP
// address with dashes.
func sameHost(known, typed string) bool {
	if isIP(known) {
		label, _, _ := strings.Cut(typed, ".")
		return label == strings.NewReplacer(".", "-", ":", "-").Replace(known)
	}
	return known != "" && (strings.HasPrefix(typed, known+".") || strings.HasPrefix(known, typed+"."))
}

func isIP(host string) bool { return net.ParseIP(host) != nil }

func idsWhere(aliases []alias, matches func(string) bool) []string {
	var ids []string
	for _, a := range aliases {
		if a.text != "" && matches(a.text) {
			ids = append(ids, a.id)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// bare removes the parts of a URL around its host and port, and the "pod/" that kubectl prints.
func bare(name string) string {
	if u, err := url.Parse(name); err == nil && u.Host != "" {
		return u.Host
	}
	if kind, pod, ok := strings.Cut(name, "/"); ok && slices.Contains([]string{"po", "pod", "pods"}, kind) {
		return pod
	}
	return name
}

// splitAddress returns the host in one spelling, and the port if there is one.
func splitAddress(addr string) (host, port string) {
	host, port, err := net.SplitHostPort(addr)
	if _, notNumber := strconv.ParseUint(port, 10, 16); err != nil || notNumber != nil {
		host, port = strings.Trim(addr, "[]"), ""
	}
	if ip, err := netip.ParseAddr(host); err == nil {
		return ip.Unmap().String(), port
	}
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	if host == "localhost" {
		return "127.0.0.1", port
	}
	return host, port
}

// IsID reports whether an entry of any ring has exactly this ID, also a tombstone or an owner of a partition.
func IsID(s *model.Snapshot, name string) bool {
	for i := range s.Rings {
		if HasEntry(&s.Rings[i], name) {
			return true
		}
	}
	for i := range s.PartitionRings {
		if slices.ContainsFunc(s.PartitionRings[i].AllOwners(), func(o model.Owner) bool { return o.ID == name }) {
			return true
		}
	}
	return false
}

// Split returns the names in words that may be lists with commas. An ID that contains a comma stays whole.
func Split(s *model.Snapshot, words ...string) []string {
	var names []string
	for _, word := range words {
		parts := strings.FieldsFunc(word, func(r rune) bool { return r == ',' })
		if len(parts) == 0 || IsID(s, word) {
			parts = []string{word}
		}
		for _, part := range parts {
			names = append(names, strings.TrimSpace(part))
		}
	}
	return names
}

// Find returns the IDs of the instances with a name: an ID in any letter case, a pod, gossip node, address, URL or DNS
// name. It looks in one ring, or in all for "". An exact ID always stands for itself.
func Find(s *model.Snapshot, ring, name string) []string {
	if IsID(s, name) {
		return []string{name}
	}
	return newDirectory(s, ring).find(name)
}

// Instance is [Find] for one instance. A name that fits several is an error.
func Instance(s *model.Snapshot, ring, name string) (string, error) {
	ids := Find(s, ring, name)
	if len(ids) == 1 {
		return ids[0], nil
	}
	if len(ids) > 1 {
		return "", model.Fail(model.CodeNotFound, "instance "+name, "name one of "+model.JoinSome(ids),
			"%d instances have this name or address", len(ids))
	}
	if host, port := splitAddress(bare(name)); port != "" {
		if ids := Find(s, ring, host); len(ids) > 0 {
			return "", model.Fail(model.CodeNotFound, "instance "+name, "did you mean "+model.JoinSome(ids)+"?",
				"no instance on that host is known by port %s", port)
		}
	}
	return name, nil
}

// Instances is [Instance] for the names that [Split] finds. Each ID is returned once.
func Instances(s *model.Snapshot, ring string, words ...string) ([]string, error) {
	var ids []string
	for _, name := range Split(s, words...) {
		id, err := Instance(s, ring, name)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids, nil
}

// IDs returns the instances of a ring, or of all rings for "", sorted.
func IDs(s *model.Snapshot, ring string) []string {
	var ids []string
	for _, r := range Rings(s, ring) {
		for i := range r.Instances {
			ids = append(ids, r.Instances[i].ID)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// Node returns the gossip name of the running process that [Instance] finds by a name.
func Node(s *model.Snapshot, name string) (string, error) {
	id, err := Instance(s, "", name)
	if err != nil {
		return "", err
	}
	for i := range s.Nodes {
		n := &s.Nodes[i]
		has := slices.ContainsFunc(n.Instances, func(entry string) bool { return path.Base(entry) == id })
		if n.Running() && (has || n.ProcessID() == id) {
			return n.Name, nil
		}
	}
	return name, nil
}
