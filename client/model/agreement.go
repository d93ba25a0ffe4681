package model

import (
	"slices"
	"strings"
)

// Agreement groups the nodes by their view of one key.
type Agreement struct {
	Key  string `json:"key"`
	Name string `json:"name"`
	// Groups has one entry per distinct hash, largest first. With a single group, all views agree.
	Groups []ViewGroup `json:"groups"`
	// Missing are the nodes without the key.
	Missing []string `json:"missing,omitempty"`
}

// ViewGroup is a set of nodes with the same view of a key.
type ViewGroup struct {
	Hash    string   `json:"hash"`
	Members []string `json:"members"`
}

// Agreed reports whether all views have the key and agree about it.
func (a *Agreement) Agreed() bool { return len(a.Groups) == 1 && len(a.Missing) == 0 }

// Agreements groups the views for each key, sorted by key.
func Agreements(views []*Snapshot) []Agreement {
	names := map[string]string{}
	hash := map[string]map[string]string{} // key -> view -> hash
	for _, v := range views {
		for i := range v.Rings {
			r := &v.Rings[i]
			names[r.Key] = r.Name
			addHash(hash, r.Key, v.From, r.Hash)
		}
		for i := range v.PartitionRings {
			r := &v.PartitionRings[i]
			names[r.Key] = r.Name
			addHash(hash, r.Key, v.From, r.Hash)
		}
	}
	var out []Agreement
	for key, of := range hash {
		a := Agreement{Key: key, Name: names[key]}
		groups := map[string][]string{}
		for _, v := range views {
			if h, ok := of[v.From]; ok {
				groups[h] = append(groups[h], v.From)
			} else {
				a.Missing = append(a.Missing, v.From)
			}
		}
		for h, m := range groups {
			slices.Sort(m)
			a.Groups = append(a.Groups, ViewGroup{Hash: h, Members: m})
		}
		slices.SortFunc(a.Groups, largestFirst)
		out = append(out, a)
	}
	slices.SortFunc(out, func(a, b Agreement) int { return strings.Compare(a.Key, b.Key) })
	return out
}

func addHash(m map[string]map[string]string, key, view, hash string) {
	if m[key] == nil {
		m[key] = map[string]string{}
	}
	m[key][view] = hash
}

func largestFirst(a, b ViewGroup) int {
	if d := len(b.Members) - len(a.Members); d != 0 {
		return d
	}
	return strings.Compare(a.Members[0], b.Members[0])
}
