package remotewrite

import (
	"context"
	"errors"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/klauspost/compress/s2"
	"github.com/prometheus/client_golang/exp/api/remote"

	"github.com/ringctl/ringctl/engine/internal/support/checksum"
)

// run sends files until ctx has ended and none is left, or sending ends.
func (s *sender) run(ctx, sending context.Context) {
	for sending.Err() == nil {
		file, version, requests, err := s.first()
		name := file.name
		if name == "" {
			select {
			case <-ctx.Done():
				if files, _ := s.size(); files == 0 {
					return
				}
			case <-s.wake:
			}
			continue
		}
		if err != nil {
			s.w.metrics.dropped.WithLabelValues(s.tenant, "damaged").Inc()
			s.w.log.Error("remote-write queue has an unreadable file, it is skipped", "file", filepath.Join(s.dir, name), "err", err)
		}
		s.sendAll(sending, file.written, version, requests)
		if sending.Err() != nil {
			return
		}
		if err := s.remove(name); err != nil {
			s.w.log.Error("remote-write queue: cannot remove a file that was sent", "err", err)
		}
	}
}

// sendAll sends the requests of one collection concurrently. They have disjoint series, and the next collection
// waits for them, so that the samples of each series arrive in order.
func (s *sender) sendAll(ctx context.Context, collected time.Time, version string, requests [][]byte) {
	if limit := s.endpoint.Queue.SampleAgeLimit.Std(); limit > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, collected.Add(limit))
		defer cancel()
	}
	var next atomic.Int64
	var shards sync.WaitGroup
	for range min(len(requests), s.endpoint.Queue.shards()) {
		shards.Go(func() {
			for n := next.Add(1); n <= int64(len(requests)); n = next.Add(1) {
				s.send(ctx, version, requests[n-1])
			}
		})
	}
	shards.Wait()
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		s.w.log.Error("remote write dropped samples older than sample_age_limit", "tenant", s.tenant, "url", s.url)
	}
}

// send retries a request until it is accepted or permanently rejected.
func (s *sender) send(ctx context.Context, version string, packed []byte) {
	request, err := s2.Decode(nil, packed)
	if err == nil {
		request, err = checksum.CutProto(request)
	}
	if err != nil {
		s.w.metrics.dropped.WithLabelValues(s.tenant, "damaged").Inc()
		s.w.log.Error("remote-write queue has an unreadable request, it is skipped", "dir", s.dir, "err", err)
		return
	}
	kind := remote.WriteV2MessageType
	if version == "v1" {
		kind = remote.WriteV1MessageType
	}
	_, err = s.api.Write(ctx, kind, remote.WriteModeNone, encoded(request), remote.WithWriteRetryCallback(func(err error) {
		s.w.metrics.retries.WithLabelValues(s.tenant).Inc()
		if ctx.Err() == nil && !s.failing.Swap(true) {
			s.w.log.Warn("remote write fails, samples are kept and sent later",
				"tenant", s.tenant, "url", s.url, "err", err)
		}
	}))
	switch {
	case err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded):
		s.w.metrics.dropped.WithLabelValues(s.tenant, "too_old").Inc()
	case err != nil && ctx.Err() != nil:
	case err != nil:
		s.w.metrics.dropped.WithLabelValues(s.tenant, "refused").Inc()
		s.w.log.Error("remote write refused samples", "tenant", s.tenant, "url", s.url, "err", err)
	default:
		s.w.metrics.sent.WithLabelValues(s.tenant).Inc()
		if s.failing.Swap(false) {
			s.w.log.Info("remote write works again", "tenant", s.tenant, "url", s.url)
		}
	}
}
