package source

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// HTTP reads the pages of servers. Pages accept no changes and do not lead to a named node, so the other methods of a
// [Source] are those of Gossip.
type HTTP struct {
	*Gossip
	// URLs are the base URLs of the servers.
	URLs []string
	// Product names the pages; "" if the user has stated none.
	Product string
}

// Mode implements [Source].
func (*HTTP) Mode() model.Mode { return model.HTTP }

// First reads the first URL that responds.
func (h *HTTP) First(ctx context.Context) (*View, error) {
	var errs []error
	for _, base := range h.URLs {
		view, err := h.read(ctx, base)
		if err == nil {
			return view, nil
		}
		errs = append(errs, err)
	}
	return nil, httpNoView(errors.Join(errs...))
}

// Survey reads all URLs.
func (h *HTTP) Survey(ctx context.Context, _ int, build Builder) (*Survey, error) {
	s := &Survey{Failed: transport.Failures{}, Contacts: map[string]model.Contact{}}
	h.readInto(ctx, s, h.URLs, build)
	if len(s.Views) == 0 {
		return nil, httpNoView(s.Failed)
	}
	return s, nil
}

// Extend reads the other gossip nodes, whose HTTP ports no page names.
func (h *HTTP) Extend(ctx context.Context, s *Survey, found []*model.Process, build Builder) {
	var others []string
	for _, p := range found {
		if p.Node != "" && !slices.ContainsFunc(s.Views, func(v *model.Snapshot) bool { return v.Addr == p.URL }) {
			others = append(others, p.URL)
		}
	}
	h.readInto(ctx, s, others, build)
	for base := range s.Failed { // a URL does not tell which gossip node failed
		s.Contacts[base] = model.Unanswered
	}
}

func (h *HTTP) readInto(ctx context.Context, s *Survey, urls []string, build Builder) {
	views, failed := transport.Each(urls, func(base string) (*model.Snapshot, error) {
		view, err := h.read(ctx, base)
		if err != nil {
			return nil, err
		}
		return build(view, nil), nil
	})
	s.add(views...)
	maps.Copy(s.Failed, failed)
}

func httpNoView(err error) error {
	return &model.Error{Code: model.CodeNoView, Op: "get a view", Err: err,
		Hint: "--http requires the base URL of a server, for example http://127.0.0.1:3200"}
}

// read reads the memberlist page, which has the whole state, or else the ring pages, which lack tombstones.
func (h *HTTP) read(ctx context.Context, base string) (*View, error) {
	ctx, cancel := context.WithTimeout(ctx, h.Net.Timeout)
	defer cancel()
	base = strings.TrimSuffix(base, "/")
	if u, err := url.Parse(base); err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https") {
		return nil, fmt.Errorf("%q is not an http or https URL", base)
	}
	state, err := h.memberlistPage(ctx, base)
	v := &View{View: state, Mode: model.HTTP, Note: "read from the memberlist page"}
	if err != nil {
		pages, pagesErr := h.ringPages(ctx, base)
		if pagesErr != nil {
			return nil, errors.Join(err, pagesErr)
		}
		v.View, v.Note = pages, "read from the ring pages: no tombstones, default names of keys"
	} else if !slices.ContainsFunc(v.Pairs, func(p wire.Pair) bool { return p.Codec != "" }) {
		all := product.All()
		v.Product = all[slices.IndexFunc(all, func(p *product.Product) bool { return p.NoCodecs })].Name
	}
	for i := range v.Pairs {
		v.Pairs[i].Codec = cmp.Or(v.Pairs[i].Codec, codecOf(v.Pairs[i].Value))
	}
	v.Name, v.From, v.At = cmp.Or(v.From, base), base, h.Net.Now()
	return v, nil
}

// codecOf finds the codec of a value that does not name it.
func codecOf(value []byte) string {
	if d, err := ring.DecodeValue(value); err == nil && len(d.Instances) > 0 {
		return ring.Codec
	}
	if d, err := partition.DecodeValue(value); err == nil && len(d.Partitions) > 0 {
		return partition.Codec
	}
	return ""
}

// memberlistJSON is the part of the memberlist page that is needed.
type memberlistJSON struct {
	SortedMembers []struct {
		Name  string
		Addr  string
		Port  uint16
		Meta  string
		State int
	}
	Store map[string]struct {
		CodecID string
		Deleted bool
	}
	// Self is the name of the responding node. Only tempod sets it.
	Self string
}

// memberlistPage downloads every key in its wire format.
func (h *HTTP) memberlistPage(ctx context.Context, base string) (*gossip.View, error) {
	body, err := h.Net.Get(ctx, base+"/memberlist")
	if err != nil {
		return nil, err
	}
	var page memberlistJSON
	if err := json.Unmarshal(body, &page); err != nil {
		return nil, fmt.Errorf("read %s/memberlist: no gossip state (the server may use another store): %w", base, err)
	}
	view := &gossip.View{}
	for _, m := range page.SortedMembers {
		meta, err := base64.StdEncoding.DecodeString(m.Meta)
		if err != nil {
			meta = nil
		}
		view.Nodes = append(view.Nodes, wire.Node{Name: m.Name,
			Addr:  net.JoinHostPort(m.Addr, strconv.Itoa(int(m.Port))),
			State: wire.NodeState(min(max(m.State, 0), 255)), Meta: wire.ParseMeta(meta)})
	}
	for key, of := range page.Store {
		value, err := h.Net.Get(ctx, base+"/memberlist?downloadKey="+url.QueryEscape(key))
		if err != nil {
			return nil, err
		}
		view.Pairs = append(view.Pairs, wire.Pair{Key: key, Value: value, Codec: of.CodecID, Deleted: of.Deleted})
	}
	if len(view.Pairs) == 0 {
		return nil, fmt.Errorf("read %s/memberlist: no keys", base)
	}
	view.From = page.Self
	return view, nil
}
