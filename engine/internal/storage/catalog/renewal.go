package catalog

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
)

// A renewal is the object renewalPrefix + an ID of its writer. Builds that do not know renewals ignore them, find the
// indexes too old, and list the blocks.
const renewalPrefix = IndexPrefix + "~renewal~"

// RenewalName returns the object name of a writer's renewal.
func RenewalName(writer string) string { return renewalPrefix + writer }

// maxRenewal limits the size of a renewal: about a million tenants.
const maxRenewal = 64 << 20

// renewal stands for rewriting the unchanged indexes of many tenants. It names each index by its content, so it
// says nothing about a different one that another worker has written before or since.
type renewal struct {
	At      time.Time         `json:"at"`      // when the bucket was listed
	Indexes map[string]string `json:"indexes"` // IndexDigest by tenant
}

// IndexDigest identifies the content of an index.
func IndexDigest(blocks []*block.Meta, traces []TraceIndex) string {
	var text []byte
	for _, m := range blocks {
		text = fmt.Appendln(text, m.ID, m.DataBytes)
	}
	for _, t := range traces {
		text = fmt.Appendln(text, t.ID)
	}
	return fmt.Sprintf("%016x", xxhash.Sum64(text))
}

// RenewIndexes tells readers that some indexes were still right at a time. digests has the [IndexDigest] of each
// tenant. It replaces the last renewal of the same writer.
func RenewIndexes(ctx context.Context, b bucket.Bucket, writer string, at time.Time, digests map[string]string) error {
	raw, err := json.Marshal(renewal{at.UTC(), digests})
	if err == nil {
		raw = checksum.AddToJSON(raw)
		err = b.Put(ctx, RenewalName(writer), bytes.NewReader(raw), int64(len(raw)))
	}
	if err != nil {
		return fmt.Errorf("renew indexes: %w", err)
	}
	return nil
}

// RemoveRenewals removes the renewals that were written before a time.
func RemoveRenewals(ctx context.Context, b bucket.Bucket, before time.Time) error {
	var old []string
	err := b.List(ctx, renewalPrefix, func(o bucket.Object) error {
		if o.Modified.Before(before) {
			old = append(old, o.Name)
		}
		return nil
	})
	for _, name := range old {
		err = errors.Join(err, b.Delete(ctx, name))
	}
	return err
}

// readRenewals replaces the known renewals by those of a listing. It leaves out those that cannot be read, which only
// makes the catalog list more.
func (c *Catalog) readRenewals(ctx context.Context, listed []bucket.Object) {
	known := c.renewals
	c.renewals = map[objectVersion]*renewal{}
	for _, o := range listed {
		version := objectVersion{o.Name, o.Size, o.Modified.UnixNano()}
		r := known[version]
		if r == nil {
			var err error
			if r, err = readRenewal(ctx, c.b, o.Name); err != nil {
				if ctx.Err() == nil && !errors.Is(err, bucket.ErrNotFound) {
					c.log.Warn("cannot use a renewal of indexes, listing blocks instead", "object", o.Name, "err", err)
				}
				continue
			}
		}
		c.renewals[version] = r
	}
}

// objectVersion changes when an object is rewritten.
type objectVersion struct {
	name           string
	size, modified int64
}

func readRenewal(ctx context.Context, b bucket.Bucket, name string) (*renewal, error) {
	raw, err := bucket.ReadAll(ctx, b, name, maxRenewal)
	if err == nil {
		err = checksum.CheckJSON(raw)
	}
	if err != nil {
		return nil, err
	}
	r := new(renewal)
	return r, json.Unmarshal(raw, r)
}

// isSuperseded reports whether a renewal names another index of a tenant than the one that was read, and notes that.
// Size and time of the object do not show a change within a second, and an unchanged index is never written again.
func (c *Catalog) isSuperseded(s *tenantState) (superseded bool) {
	for _, r := range c.renewals {
		digest := r.Indexes[s.content.Tenant]
		if digest != "" && digest != s.digest && r.At.After(s.built) && r.At.After(s.superseded) {
			s.superseded, superseded = r.At, true
		}
	}
	return superseded
}

// lastRight returns the last time at which the index of a tenant is known to have been right.
func (c *Catalog) lastRight(s *tenantState) time.Time {
	at := s.content.Built
	for _, r := range c.renewals {
		if r.Indexes[s.content.Tenant] == s.digest && r.At.After(at) {
			at = r.At
		}
	}
	return at
}
