package client

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/user"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// journalKeepers returns the processes that keep the journal of a tempod cluster, the query-frontends first.
func journalKeepers(probes *model.Probes) (frontends, others []*model.Process) {
	for _, p := range probes.Processes {
		switch {
		case p.Report == nil || !p.Report.KeepsJournal:
		case p.Runs("query-frontend"):
			frontends = append(frontends, p)
		default:
			others = append(others, p)
		}
	}
	return frontends, others
}

// Journal opens the journal that a tempod cluster keeps of its rings, in the format of ringctl history record. It
// covers at least the time from since to until, either of which may be zero. missing describes what it lacks. The error
// has [model.CodeNotFound] if no process of the snapshot serves a journal.
func (c *Client) Journal(
	ctx context.Context, s *model.Snapshot, since, until time.Time,
) (journal io.ReadCloser, missing string, _ error) {
	frontends, _ := journalKeepers(s.Probes())
	frontends = slices.DeleteFunc(frontends, func(p *model.Process) bool { return p.URL == "" })
	if len(frontends) == 0 {
		return nil, "", model.Fail(model.CodeNotFound, "read the journal",
			"only a cluster of tempod has one; for other clusters, name the file of ringctl serve --journal",
			"no query-frontend with a journal was found")
	}
	// The first one records, so it also has what still waits for the bucket.
	slices.SortFunc(frontends, func(a, b *model.Process) int { return slices.Compare(a.Instances, b.Instances) })
	query := fmt.Sprintf("?since=%d&until=%d", max(since.Unix(), 0), max(until.Unix(), 0))
	var failures []error
	for _, p := range frontends {
		resp, err := c.net.Do(ctx, http.MethodGet, p.URL+ringapi.PathJournal+query, nil)
		if err == nil && resp.StatusCode == http.StatusOK {
			return resp.Body, model.Printable(resp.Header.Get(ringapi.JournalMissing)), nil
		}
		if err == nil {
			var said ringapi.Error
			_ = json.NewDecoder(io.LimitReader(resp.Body, 4<<10)).Decode(&said) // the status decides
			err = errors.Join(fmt.Errorf("%s: %s", p.URL, model.Printable(resp.Status+" "+said.Message)), resp.Body.Close())
		}
		failures = append(failures, err)
	}
	return nil, "", model.Fail(model.CodeNoView, "read the journal", "", "%w", failures[0])
}

// maxRecorders bounds the processes that are tried for one operation.
const maxRecorders = 3

// recordOperation adds a change to the journal of a tempod cluster. It returns why that has failed, or "". The pages of
// a [Host] record their changes themselves.
func (c *Client) recordOperation(ctx context.Context, p *Plan, o ApplyOptions) (failure string) {
	if c.cfg.Host != nil || len(p.journals) == 0 {
		return ""
	}
	op := ringapi.Operation{Nonce: rand.Text(), Action: string(p.Action), Ring: p.Ring,
		Act: ringapi.Act{Actor: cmp.Or(o.Actor, localUser()), Reason: o.Reason}}
	for _, step := range p.Steps {
		if id := cmp.Or(step.process, step.ID); !step.Skip && !slices.Contains(op.IDs, id) {
			op.IDs = append(op.IDs, id)
		}
	}
	if err := c.sendOperation(ctx, p.journals, &op); err != nil {
		return err.Error()
	}
	return ""
}

// Operation is something that a caller has done to a cluster without [Client.Apply], such as a rollout.
type Operation struct {
	// Action is a word such as "rollout". Ring and IDs name what it concerns, and may be empty.
	Action, Ring string
	IDs          []string
	// Actor is USER@HOST if it is empty.
	Actor, Reason string
}

// Record adds an operation to the journal of a tempod cluster. It does nothing in a cluster without a journal.
func (c *Client) Record(ctx context.Context, op Operation) error {
	s, err := c.Snapshot(ctx) // the processes may have restarted at other addresses
	if err != nil {
		return err
	}
	journals := journalAddrs(s.Probes())
	if len(journals) == 0 {
		return nil
	}
	return c.sendOperation(ctx, journals, &ringapi.Operation{Nonce: rand.Text(), Action: op.Action, Ring: op.Ring,
		IDs: op.IDs, Act: ringapi.Act{Actor: cmp.Or(op.Actor, localUser()), Reason: op.Reason}})
}

// sendOperation passes an operation to the first process that takes it, of those at some gossip addresses.
func (c *Client) sendOperation(ctx context.Context, journals []string, op *ringapi.Operation) error {
	err := errors.New("ringctl reaches no gossip port")
	addrs := slices.DeleteFunc(slices.Clone(journals), func(addr string) bool { return addr == "" })
	for _, addr := range addrs[:min(len(addrs), maxRecorders)] {
		_, err = c.net.CallNode(context.WithoutCancel(ctx), addr, ringapi.NodeRequest{Operation: op})
		if err == nil {
			return nil
		}
	}
	return err
}

// journalAddrs returns the gossip addresses of the processes that keep a journal, or "" for a process without one.
func journalAddrs(probes *model.Probes) (addrs []string) {
	for _, p := range slices.Concat(journalKeepers(probes)) {
		addrs = append(addrs, p.Node)
	}
	return addrs
}

// localUser returns the user and the host of this process.
func localUser() string {
	name := "unknown"
	if u, err := user.Current(); err == nil {
		name = u.Username
	}
	host, _ := os.Hostname() // it is then unknown too
	return name + "@" + cmp.Or(host, "unknown")
}
