package shutdown

import (
	"context"
	"time"
)

// leastUploadTime fits into the 30 seconds after which Kubernetes and Nomad kill a process by default.
const leastUploadTime = 25 * time.Second

// UploadTimeout bounds the upload of one component at the end of a shutdown. An operator who allows a long handover has
// a long grace period, so the upload may take as long.
func (s *Sequence) UploadTimeout() time.Duration { return max(leastUploadTime, s.cfg.HandoverTimeout) }

// Builder writes the spans in Kafka into blocks.
type Builder interface {
	Finish(ctx context.Context) error
}

// AddBuilder makes a block-builder write its open sections into the bucket when it has stopped. Call it after the
// service of its ring has been added, and before its own.
func (s *Sequence) AddBuilder(b Builder) {
	s.process.Add("last blocks of the block-builder", func(ctx context.Context) error {
		<-ctx.Done()
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.UploadTimeout())
		defer cancel()
		if err := b.Finish(ctx); err != nil {
			s.process.Log.Warn("the latest spans stay in Kafka until a block-builder runs", "err", err)
		}
		return nil
	})
}
