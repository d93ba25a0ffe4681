package ringadmin

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// apiRoutes adds the routes of the ring API.
func (c *Console) apiRoutes(mux *http.ServeMux) {
	get := func(pattern string, handle func(r *http.Request) (any, error)) {
		mux.HandleFunc("GET "+pattern, func(w http.ResponseWriter, r *http.Request) {
			v, err := handle(r)
			if err != nil {
				c.fail(w, r, "", err)
				return
			}
			writeJSON(w, http.StatusOK, v)
		})
	}
	get(ringapi.PatternRings, c.apiRings)
	get(ringapi.PatternRing, c.apiRing)
	get(ringapi.PatternPartitionRing, c.apiPartitionRing)
	get(ringapi.PatternPartition, c.apiPartition)
	get(ringapi.PatternPartitionDrain, c.apiDrain)
	get(ringapi.PatternSpanLog, c.apiSpanLog)
	get(ringapi.PatternTrace, c.apiTrace)
	c.post(mux, ringapi.PatternForget, c.apiForget)
	c.post(mux, ringapi.PatternPartition, c.apiChangePartition)
	c.post(mux, ringapi.PatternPartitionRemove, c.apiRemovePartition)
	c.post(mux, ringapi.PatternOwnerRemove, c.apiRemoveOwner)
	mux.HandleFunc(ringapi.Prefix+"/", func(w http.ResponseWriter, r *http.Request) {
		c.fail(w, r, "", &ringapi.Error{Code: ringapi.CodeNotFound, Message: r.Method + " " + r.URL.Path + " is not part of this API"})
	})
}

// post adds the route of a change: it authorizes the request, reads its body and performs the change.
func (c *Console) post(mux *http.ServeMux, pattern string, build func(r *http.Request) (*request, error)) {
	mux.HandleFunc("POST "+pattern, func(w http.ResponseWriter, r *http.Request) {
		r.Body = http.MaxBytesReader(w, r.Body, ringapi.MaxRequest)
		actor, err := c.authorize(r)
		var q *request
		if err == nil {
			q, err = build(r)
		}
		var change ringapi.Change
		if err == nil {
			change, err = c.perform(r, actor, c.attemptOf(q, nil))
		}
		if err != nil {
			c.fail(w, r, "", err)
			return
		}
		writeJSON(w, http.StatusOK, change)
	})
}

// decode reads a request body. It refuses unknown fields, because ignoring a misspelled one could change a ring wrongly.
func decode(r *http.Request, v interface{ Validate() error }) error {
	dec := json.NewDecoder(r.Body)
	dec.DisallowUnknownFields()
	err := dec.Decode(v)
	if err == nil {
		if _, more := dec.Token(); !errors.Is(more, io.EOF) {
			err = errors.New("unexpected data after the JSON value")
		}
	}
	if err != nil {
		return &ringapi.Error{Code: ringapi.CodeInvalid, Message: "invalid request: " + err.Error()}
	}
	return v.Validate()
}

func (c *Console) apiRings(r *http.Request) (any, error) {
	list := ringapi.RingList{Server: c.cfg.Server, Now: c.now().UTC(), Writable: c.auth.enabled(), Rings: []ringapi.RingSummary{}}
	for i := range c.cfg.Rings {
		list.Rings = append(list.Rings, c.summary(r.Context(), &c.cfg.Rings[i]))
	}
	for i := range c.cfg.PartitionRings {
		list.Rings = append(list.Rings, c.partitionSummary(r.Context(), &c.cfg.PartitionRings[i]))
	}
	return list, nil
}

func (c *Console) summary(ctx context.Context, r *Ring) ringapi.RingSummary {
	s := ringapi.RingSummary{Key: r.Key, Name: r.Name, Kind: ringapi.KindRing, Page: r.Path, States: map[string]int{}}
	d, err := r.load(ctx)
	if err != nil {
		s.Error = err.Error()
		return s
	}
	v := ringapi.BuildRing(d, r.options(false), c.now())
	s.Members, s.Healthy, s.States, s.Hash, s.Problems = len(v.Instances), v.Healthy, v.States, v.Hash, v.Problems
	return s
}

func (c *Console) partitionSummary(ctx context.Context, r *PartitionRing) ringapi.RingSummary {
	s := ringapi.RingSummary{Key: r.Key, Name: r.Name, Kind: ringapi.KindPartitionRing, Page: r.Path, States: map[string]int{}}
	v, err := c.partitionView(ctx, r, false)
	if err != nil {
		s.Error = err.Error()
		return s
	}
	s.Members, s.States, s.Hash, s.Problems = len(v.Partitions), v.States, v.Hash, v.Problems
	for _, p := range v.Partitions {
		if p.HealthyOwners > 0 {
			s.Healthy++
		}
	}
	return s
}

func (c *Console) apiRing(req *http.Request) (any, error) {
	r, err := c.ring(req.PathValue("ring"))
	if err != nil {
		return nil, err
	}
	d, err := r.load(req.Context())
	if err != nil {
		return nil, err
	}
	return ringapi.BuildRing(d, r.options(req.URL.Query().Get("tokens") == "true"), c.now()), nil
}

func (c *Console) apiPartitionRing(req *http.Request) (any, error) {
	r, err := c.partitionRing(req.PathValue("ring"))
	if err != nil {
		return nil, err
	}
	return c.partitionView(req.Context(), r, req.URL.Query().Get("tokens") == "true")
}

// onePartition returns the partition in the path.
func (c *Console) onePartition(req *http.Request) (ringapi.Partition, error) {
	r, id, err := c.partitionPath(req)
	if err != nil {
		return ringapi.Partition{}, err
	}
	v, err := c.partitionView(req.Context(), r, req.URL.Query().Get("tokens") == "true")
	if err != nil {
		return ringapi.Partition{}, err
	}
	for _, p := range v.Partitions {
		if p.ID == id {
			return p, nil
		}
	}
	return ringapi.Partition{}, &ringapi.Error{Code: ringapi.CodeNotFound, Ring: r.Key, Subject: partitionSubject(id), Message: "unknown partition"}
}

func (c *Console) apiPartition(req *http.Request) (any, error) { return c.onePartition(req) }

func (c *Console) apiDrain(req *http.Request) (any, error) {
	p, err := c.onePartition(req)
	if err != nil {
		return nil, err
	}
	s := ringapi.DrainStatus{Partition: p.ID, State: p.State, Since: p.Since, Locked: p.Locked, NotUploaded: -1}
	if c.owns(p.ID) {
		s.Prepared = c.cfg.Downscaler.DownscalePrepared()
		if c.cfg.Uploader != nil {
			s.NotUploaded = c.cfg.Uploader.NotUploadedBytes()
		}
	}
	if c.cfg.SpanLog != nil {
		l, err := c.cfg.SpanLog(req.Context())
		if err != nil {
			return nil, &ringapi.Error{Code: ringapi.CodeUnavailable, Message: err.Error()}
		}
		s.Unbuilt = l.Unbuilt(p.ID)
	}
	key := c.parts[req.PathValue("ring")].Key
	err = c.lookWith(req.Context(), func(ctx context.Context, cl *client.Client) error {
		return c.judgeDrain(ctx, cl, key, &s)
	})
	if err != nil {
		return nil, refusalOf(err, key, partitionSubject(p.ID))
	}
	return s, nil
}

// judgeDrain adds what ringctl partition drain would say, and then ringctl partition remove.
func (c *Console) judgeDrain(ctx context.Context, cl *client.Client, key string, s *ringapi.DrainStatus) error {
	d, err := cl.DrainStatus(ctx, client.DrainRequest{Ring: key, Partition: s.Partition, Window: c.cfg.QueryHorizon})
	if err != nil {
		return err
	}
	s.Owners, s.ReadableUntil, s.Safe, s.Blocking, s.Next = d.Owners, d.QuietAt, d.Safe, d.Blocking, d.Next
	if !d.Safe {
		return nil
	}
	p, err := cl.PlanPartition(ctx,
		client.PartitionRequest{Ring: key, Partition: s.Partition, Action: client.RemovePartition})
	if err != nil {
		return err
	}
	if refusal := errors.Unwrap(p.Allowed(false)); refusal != nil {
		s.Safe, s.Blocking, s.Next = false, []string{refusal.Error()}, "check again: "+refusal.Error()
	}
	return nil
}

func (c *Console) apiSpanLog(req *http.Request) (any, error) {
	if c.cfg.SpanLog == nil {
		return nil, &ringapi.Error{Code: ringapi.CodeNotFound, Message: "this process does not use Kafka", Hint: "set ingest.kafka.address, or ask a process that has it"}
	}
	l, err := c.cfg.SpanLog(req.Context())
	if err != nil {
		return nil, &ringapi.Error{Code: ringapi.CodeUnavailable, Message: err.Error()}
	}
	return l, nil
}

func (c *Console) apiTrace(req *http.Request) (any, error) {
	id, err := trace.ParseID(req.PathValue("trace"))
	if err != nil {
		return nil, &ringapi.Error{Code: ringapi.CodeInvalid, Message: err.Error()}
	}
	out := ringapi.TraceCopy{Server: c.cfg.Server, Spans: map[string]int{}}
	if c.cfg.RecentSpans != nil {
		out.Spans, err = c.cfg.RecentSpans(req.Context(), req.PathValue("tenant"), id)
	}
	return out, err
}

// owns reports whether this process owns a partition.
func (c *Console) owns(id int32) bool {
	if c.cfg.Downscaler == nil {
		return false
	}
	own, ok := c.cfg.Downscaler.Current()
	return ok && own.ID == id
}

func (c *Console) apiForget(req *http.Request) (*request, error) {
	r, err := c.ring(req.PathValue("ring"))
	if err != nil {
		return nil, err
	}
	var f ringapi.ForgetRequest
	err = decode(req, &f)
	return forgetRequest(r, f), err
}

func (c *Console) apiChangePartition(req *http.Request) (*request, error) {
	r, id, err := c.partitionPath(req)
	if err != nil {
		return nil, err
	}
	var f ringapi.PartitionRequest
	if err := decode(req, &f); err != nil {
		return nil, err
	}
	return partitionRequest(r, id, f)
}

func (c *Console) apiRemovePartition(req *http.Request) (*request, error) {
	r, id, err := c.partitionPath(req)
	if err != nil {
		return nil, err
	}
	var f ringapi.PartitionRemoveRequest
	err = decode(req, &f)
	return removePartitionRequest(r, id, f), err
}

func (c *Console) apiRemoveOwner(req *http.Request) (*request, error) {
	r, err := c.partitionRing(req.PathValue("ring"))
	if err != nil {
		return nil, err
	}
	var f ringapi.OwnerRemoveRequest
	err = decode(req, &f)
	return removeOwnerRequest(r, f), err
}

// partitionPath returns the ring and the partition in the path.
func (c *Console) partitionPath(req *http.Request) (*PartitionRing, int32, error) {
	r, err := c.partitionRing(req.PathValue("ring"))
	if err != nil {
		return nil, 0, err
	}
	id, err := parsePartition(req.PathValue("partition"))
	return r, id, err
}
