package ringadmin

import (
	"encoding/json"
	"fmt"
	"mime"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Gossip provides the content of the memberlist page. *gossip.Cluster implements it.
type Gossip interface {
	Admin() gossip.Admin
	// Raw returns one key with its tombstones.
	Raw(key string) (wire.Pair, bool)
	ClearHistory()
}

// memberlistJSON is the JSON of /memberlist, with dskit's field names.
type memberlistJSON struct {
	Now              time.Time
	SortedMembers    []nodeJSON
	Store            map[string]keyJSON
	StoreSizes       map[string]int
	TotalStoreSize   int
	SentMessages     []messageJSON
	ReceivedMessages []messageJSON
	// Additions: HealthScore is memberlist's health score, 0 is healthy; Self is the name of this node.
	HealthScore int
	Self        string
}

type nodeJSON struct {
	Name                               string
	Addr                               string
	Port                               uint16
	Meta                               []byte
	State                              uint8
	PMin, PMax, PCur, DMin, DMax, DCur uint8
}

type keyJSON struct {
	Version    uint64
	CodecID    string
	Deleted    bool
	UpdateTime time.Time
	// Additions:
	Entries, Tombstones int
}

type messageJSON struct {
	ID      int
	Time    time.Time
	Size    int
	Key     string
	Codec   string
	Version uint64
	Changes []string
}

// memberlist serves the page, its JSON, values and messages.
func (c *Console) memberlist(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	switch {
	case c.cfg.Gossip == nil:
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		_, _ = w.Write([]byte("This instance doesn't use memberlist.")) // fails only if the client disconnected
	case q.Get("viewKey") != "":
		c.viewKey(w, r, q.Get("viewKey"), q.Get("format"))
	case q.Get("downloadKey") != "":
		c.downloadKey(w, r, q.Get("downloadKey"))
	case q.Get("viewMsg") != "":
		c.viewMessage(w, r, q.Get("viewMsg"), q.Get("format"))
	case q.Get("deleteMessages") == "true":
		c.clearHistory(w, r)
	case wantsJSON(r):
		writeJSON(w, http.StatusOK, newMemberlistJSON(c.cfg.Gossip.Admin()))
	default:
		c.memberlistPage(w, r)
	}
}

func (c *Console) memberlistPage(w http.ResponseWriter, r *http.Request) {
	a := c.cfg.Gossip.Admin()
	slices.SortFunc(a.Members, func(x, y wire.Node) int { return strings.Compare(x.Name, y.Name) })
	total := 0
	for _, k := range a.Keys {
		total += k.Size
	}
	c.render(w, http.StatusOK, "memberlist.html", struct {
		layout
		Admin    gossip.Admin
		Bytes    int
		Messages []messageJSON
	}{c.layout(r, "Memberlist", "", ""), a, total, append(messages(a.Received), messages(a.Sent)...)})
}

// clearHistory deletes the message history. It changes no ring, so it needs no credential, but refuses other sites.
func (c *Console) clearHistory(w http.ResponseWriter, r *http.Request) {
	if site := r.Header.Get("Sec-Fetch-Site"); site == "cross-site" {
		c.fail(w, r, "Memberlist", &ringapi.Error{Code: ringapi.CodeDenied, Message: "the request comes from another site"})
		return
	}
	c.cfg.Gossip.ClearHistory()
	http.Redirect(w, r, r.URL.Path, http.StatusFound)
}

func newMemberlistJSON(a gossip.Admin) memberlistJSON {
	out := memberlistJSON{
		Now: a.Now.UTC(), Self: a.Self, HealthScore: a.HealthScore, SortedMembers: []nodeJSON{},
		Store: map[string]keyJSON{}, StoreSizes: map[string]int{},
		SentMessages: messages(a.Sent), ReceivedMessages: messages(a.Received),
	}
	for _, n := range a.Members {
		out.SortedMembers = append(out.SortedMembers, newNodeJSON(n))
	}
	slices.SortFunc(out.SortedMembers, func(x, y nodeJSON) int { return strings.Compare(x.Name, y.Name) })
	for _, k := range a.Keys {
		out.Store[k.Key] = keyJSON{Version: k.Version, CodecID: k.Codec, Deleted: k.Deleted, UpdateTime: k.UpdateTime, Entries: k.Entries, Tombstones: k.Tombstones}
		out.StoreSizes[k.Key] = k.Size
		out.TotalStoreSize += k.Size
	}
	return out
}

func newNodeJSON(n wire.Node) nodeJSON {
	out := nodeJSON{Name: n.Name, Addr: n.Addr, State: uint8(n.State),
		PMin: n.PMin, PMax: n.PMax, PCur: n.PCur, DMin: n.DMin, DMax: n.DMax, DCur: n.DCur}
	if ap, err := netip.ParseAddrPort(n.Addr); err == nil {
		out.Addr, out.Port = ap.Addr().String(), ap.Port()
	} else if host, port, err := net.SplitHostPort(n.Addr); err == nil {
		p, _ := strconv.ParseUint(port, 10, 16) // 0 for an invalid number
		out.Addr, out.Port = host, uint16(p)
	}
	if n.Meta.Zone != "" || n.Meta.Instance != "" {
		out.Meta, _ = wire.AppendMeta(nil, n.Meta) // a zone that is too long is left out
	}
	return out
}

func messages(list []gossip.Message) []messageJSON {
	out := []messageJSON{}
	for _, m := range list {
		out = append(out, messageJSON{ID: m.ID, Time: m.At.UTC(), Size: len(m.Pair.Value), Key: m.Pair.Key,
			Codec: m.Pair.Codec, Version: m.Version, Changes: m.Changes})
	}
	return out
}

// viewKey serves one value with its tombstones.
func (c *Console) viewKey(w http.ResponseWriter, r *http.Request, key, format string) {
	p, ok := c.cfg.Gossip.Raw(key)
	if !ok {
		c.fail(w, r, "Memberlist", &ringapi.Error{Code: ringapi.CodeNotFound, Subject: key, Message: "unknown key"})
		return
	}
	c.showValue(w, r, p, format)
}

func (c *Console) viewMessage(w http.ResponseWriter, r *http.Request, id, format string) {
	a := c.cfg.Gossip.Admin()
	for _, m := range append(a.Received, a.Sent...) {
		if strconv.Itoa(m.ID) == id {
			c.showValue(w, r, m.Pair, format)
			return
		}
	}
	c.fail(w, r, "Memberlist", &ringapi.Error{Code: ringapi.CodeNotFound, Subject: "message " + id, Message: "unknown message; the oldest ones are deleted"})
}

// downloadKey serves one encoded value.
func (c *Console) downloadKey(w http.ResponseWriter, r *http.Request, key string) {
	p, ok := c.cfg.Gossip.Raw(key)
	if !ok {
		c.fail(w, r, "Memberlist", &ringapi.Error{Code: ringapi.CodeNotFound, Subject: key, Message: "unknown key"})
		return
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	name := strings.NewReplacer("/", "-", `"`, "").Replace(p.Key) + "-" + p.Codec
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	_, _ = w.Write(p.Value) // fails only if the client disconnected
}

// showValue serves a value as json, json-pretty or struct.
func (c *Console) showValue(w http.ResponseWriter, r *http.Request, p wire.Pair, format string) {
	v, err := valueJSON(p)
	if err != nil {
		c.fail(w, r, "Memberlist", &ringapi.Error{Code: ringapi.CodeInternal, Subject: p.Key, Message: err.Error(), Hint: "use ?downloadKey= for the encoded value"})
		return
	}
	var b []byte
	switch format {
	case "", "json-pretty":
		b, err = json.MarshalIndent(v, "", "    ")
	case "json":
		b, err = json.Marshal(v)
	case "struct":
		b = fmt.Appendf(nil, "%+v\n", v)
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	default:
		err = &ringapi.Error{Code: ringapi.CodeInvalid, Message: "unknown format " + strconv.Quote(format), Hint: "json, json-pretty, struct"}
	}
	if err != nil {
		c.fail(w, r, "Memberlist", err)
		return
	}
	if format != "struct" {
		w.Header().Set("Content-Type", "application/json")
	}
	_, _ = w.Write(b) // fails only if the client disconnected
}

// The JSON of values uses protobuf field names, states as numbers, and no zero values.
type ringValueJSON struct {
	Ingesters map[string]instanceJSON `json:"ingesters"`
}

type instanceJSON struct {
	Addr                     string            `json:"addr,omitempty"`
	Timestamp                int64             `json:"timestamp,omitempty"`
	State                    int32             `json:"state,omitempty"`
	Tokens                   []uint32          `json:"tokens,omitempty"`
	Zone                     string            `json:"zone,omitempty"`
	RegisteredTimestamp      int64             `json:"registered_timestamp,omitempty"`
	ID                       string            `json:"id,omitempty"`
	ReadOnlyUpdatedTimestamp int64             `json:"read_only_updated_timestamp,omitempty"`
	ReadOnly                 bool              `json:"read_only,omitempty"`
	Versions                 map[uint64]uint64 `json:"versions,omitempty"`
}

type partitionValueJSON struct {
	Partitions map[int32]partitionJSON `json:"partitions"`
	Owners     map[string]ownerJSON    `json:"owners"`
}

type partitionJSON struct {
	Tokens                     []uint32 `json:"tokens,omitempty"`
	State                      int32    `json:"state,omitempty"`
	StateTimestamp             int64    `json:"stateTimestamp,omitempty"`
	ID                         int32    `json:"id,omitempty"`
	StateChangeLocked          bool     `json:"stateChangeLocked,omitempty"`
	StateChangeLockedTimestamp int64    `json:"stateChangeLockedTimestamp,omitempty"`
}

type ownerJSON struct {
	OwnedPartition   int32 `json:"ownedPartition,omitempty"`
	State            int32 `json:"state,omitempty"`
	UpdatedTimestamp int64 `json:"updatedTimestamp,omitempty"`
}

// valueJSON decodes a value.
func valueJSON(p wire.Pair) (any, error) {
	switch p.Codec {
	case ring.Codec:
		d, err := ring.DecodeValue(p.Value)
		if err != nil {
			return nil, err
		}
		out := ringValueJSON{Ingesters: map[string]instanceJSON{}}
		for id, i := range d.Instances {
			out.Ingesters[id] = instanceJSON{i.Addr, i.Timestamp, int32(i.State), i.Tokens, i.Zone, i.RegisteredTimestamp,
				i.ID, i.ReadOnlyUpdatedTimestamp, i.ReadOnly, i.Versions}
		}
		return out, nil
	case partition.Codec:
		d, err := partition.DecodeValue(p.Value)
		if err != nil {
			return nil, err
		}
		out := partitionValueJSON{map[int32]partitionJSON{}, map[string]ownerJSON{}}
		for id, v := range d.Partitions {
			out.Partitions[id] = partitionJSON{v.Tokens, int32(v.State), v.StateTimestamp, v.ID, v.StateChangeLocked, v.StateChangeLockedTimestamp}
		}
		for id, o := range d.Owners {
			out.Owners[id] = ownerJSON{o.OwnedPartition, int32(o.State), o.UpdatedTimestamp}
		}
		return out, nil
	}
	return nil, fmt.Errorf("cannot decode values of codec %q", p.Codec)
}
