package catalog

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/tempoblock"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// CreatedAt returns the time in a version 7 block id, or the zero time for other ids.
func CreatedAt(id block.ID) time.Time {
	u, err := uuid.Parse(id)
	if err != nil || u.Version() != 7 {
		return time.Time{}
	}
	sec, nsec := u.Time().UnixTime()
	return time.Unix(sec, nsec)
}

// list adds the blocks below a prefix to found. It returns the indexes that are there, by tenant.
func (s *Scanner) list(
	ctx context.Context, prefix string, found map[string]map[block.ID]*record,
) (indexes map[string]bucket.Object, err error) {
	indexes = map[string]bucket.Object{}
	err = s.b.List(ctx, prefix, func(o bucket.Object) error {
		s.objects++
		if t, ok := indexTenant(o.Name); ok {
			indexes[t] = o
		}
		path, isUnreadable := strings.CutSuffix(o.Name, "/"+bucket.Unreadable)
		if isUnreadable { // it stands for a block, which marks the results of its tenant and of no other
			o.Name, o.Size = metaOf(path), -1
		}
		t, id, n, ok := splitName(o.Name)
		if !ok {
			return nil
		}
		if found[t] == nil {
			found[t] = map[block.ID]*record{}
		}
		r := found[t][id]
		if r == nil {
			r = new(record)
			found[t][id] = r
		}
		if isUnreadable {
			r.err = fmt.Errorf("%w: %s in the bucket is a symbolic link, or tempod has no permission to read it",
				bucket.ErrDenied, path)
		}
		switch name := o.Name[len(t)+1:]; {
		case strings.HasPrefix(name[len(id)+1:], summary.Prefix):
			r.summaries = append(r.summaries, name)
		case n < 0:
			r.others = true
			if strings.HasSuffix(o.Name, "/"+tempoblock.CompactedName) {
				r.compacted = o.Modified
			}
		default:
			r.objects[n] = o
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("list blocks: %w", err)
	}
	return indexes, nil
}

// metaOf returns the name of the meta.json that stands for a tenant, a block or an object of a block.
func metaOf(path string) string {
	switch parts := strings.Split(path, "/"); {
	case len(parts) == 1:
		return block.Path(path, uuid.Nil.String()) + block.MetaName
	case len(parts) == 2, slices.Contains(objectNames[:], parts[2]):
		return block.Path(parts[0], parts[1]) + block.MetaName
	}
	return path
}

// overridesObject holds the limits that a tenant has set itself, in overrides/<tenant>/. The ID of a tenant may look like that of
// a block.
const overridesObject = "overrides.json"

// splitName parses the name of an object in a block's folder. n is its index in
// objectNames, or -1.
func splitName(name string) (tenantID string, id block.ID, n int, ok bool) {
	tenantID, rest, ok := strings.Cut(name, "/")
	if !ok || tenant.Valid(tenantID) != nil {
		return "", "", 0, false
	}
	id, object, ok := strings.Cut(rest, "/")
	if !ok || len(id) != 36 || uuid.Validate(id) != nil || object == overridesObject {
		return "", "", 0, false
	}
	return tenantID, id, slices.Index(objectNames[:], object), true
}
