package backup

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

const (
	marksPrefix  = "~marks/"
	limitsPrefix = "overrides/"
	// statePrefix precedes "<run>/<name>" for pins, limits and the retention, which change in the source. A deletion
	// never changes, keeps its name, and applies to all backups.
	statePrefix = "~backup/state/"
)

// isState reports whether a backup needs an object besides the blocks. The ID of the cluster is no part of it, so that
// a restored tempod cannot join the original. A tenant may have the name overrides.
func isState(name string) bool {
	return strings.HasPrefix(name, retention.Prefix) || tracemarks.IsRefusal(name) ||
		(strings.HasPrefix(name, marksPrefix) && !isMark(name, "progress")) ||
		(path.Dir(path.Dir(name))+"/" == limitsPrefix && path.Base(name) == "overrides.json")
}

func isMark(name, kind string) bool {
	return strings.HasPrefix(name, marksPrefix) && strings.HasPrefix(path.Base(name), kind+"-")
}

// pinOf returns the trace to whose pin an object belongs.
func pinOf(name string) (tenantID string, id trace.ID, ok bool) {
	_, text, _ := strings.Cut(path.Base(name), "-")
	id, err := trace.ParseID(text)
	return path.Base(path.Dir(name)), id, err == nil && strings.HasPrefix(name, marksPrefix)
}

// bucketOf returns the bucket in which an installation has an object.
func (o *Options) bucketOf(b bucket.Bucket, name string) bucket.Bucket {
	if o.Limits != nil && strings.HasPrefix(name, limitsPrefix) {
		return o.Limits
	}
	return b
}

// readState reads an object, and checks the checksum that it carries.
func readState(ctx context.Context, b bucket.Bucket, name string) ([]byte, error) {
	content, err := bucket.ReadAll(ctx, b, name, maxObject)
	if err != nil {
		return nil, err
	}
	if isMark(name, "spans") || isMark(name, "late") {
		_, err = checksum.CutProto(content)
	} else {
		err = cmp.Or(checksum.CheckJSON(content), checksum.CheckBlank(content), json.Unmarshal(content, new(any)))
	}
	if err != nil || len(content) == 0 {
		return nil, fmt.Errorf("%s: %w", name, errDiffers)
	}
	return content, nil
}

// deletions has the deleted traces of each tenant, ascending.
type deletions map[string][]trace.ID

func compareIDs(a, b trace.ID) int { return bytes.Compare(a[:], b[:]) }

// storedDeletion is the object of a deletion.
type storedDeletion struct {
	name string
	made time.Time
}

// add reads the deletions of some tenants of a bucket, or of all, and returns their objects.
func (d deletions) add(ctx context.Context, b bucket.Bucket, tenants ...string) (found []storedDeletion, _ error) {
	marks, err := list(ctx, b, marksPrefix)
	for _, o := range marks {
		if err != nil || !isMark(o.Name, "deletion") || !selects(tenants, tenantOf(o.Name)) {
			continue
		}
		var object struct{ Value tracemarks.Deletion }
		err = readJSON(ctx, b, o.Name, &object)
		found = append(found, storedDeletion{o.Name, object.Value.Time})
		t := tenantOf(o.Name)
		for _, id := range object.Value.Traces {
			d[t] = append(d[t], trace.ID(id))
		}
	}
	for t := range d {
		slices.SortFunc(d[t], compareIDs)
		d[t] = slices.Compact(d[t])
	}
	if isDamage(err) {
		err = fmt.Errorf(
			"%w; without this deletion record, deleted traces would return; to accept that, remove the damaged object", err)
	}
	return found, err
}

// endsPin reports whether an object belongs to the pin of a trace that a user has deleted or unpinned.
func (d deletions) endsPin(name string, unpinned listing) bool {
	t, id, ok := pinOf(name)
	_, deleted := slices.BinarySearchFunc(d[t], id, compareIDs)
	return ok && (deleted || unpinned.has(tracemarks.UnpinnedName(t, id)))
}

// copyDeletions adds the deletions that the copy lacks, or has damaged.
func (r *run) copyDeletions(ctx context.Context) error {
	marks, err := list(ctx, r.src, marksPrefix)
	for _, o := range marks {
		if err != nil || !isMark(o.Name, "deletion") {
			continue
		}
		if _, err = readState(ctx, r.b, o.Name); !isDamage(err) {
			continue
		}
		var content []byte
		if content, err = readState(ctx, r.src, o.Name); err == nil {
			err = put(ctx, r.b, o.Name, content)
		} else if isDamage(err) {
			r.miss("", "a deletion record, so deleted traces can return: %v", err)
			err = nil
		}
	}
	return err
}

// copyState saves the pins, refusals, limits and retention. Unchanged ones are shared with the previous backup.
func (r *run) copyState(ctx context.Context) error {
	r.deleted = deletions{}
	found, err := r.deleted.add(ctx, r.b)
	if err != nil {
		return err
	}
	for _, d := range found {
		r.next.Deletions = append(r.next.Deletions, d.name)
	}
	earlier := map[string]file{}
	for _, f := range r.prev.State {
		earlier[f.Name] = f
	}
	for _, prefix := range []string{limitsPrefix, marksPrefix, tracemarks.RefusedPrefix, retention.Prefix} {
		objects, err := list(ctx, r.bucketOf(r.src, prefix), prefix)
		for _, o := range objects {
			if path.Base(o.Name) == bucket.Unreadable {
				return fmt.Errorf("%s is a symbolic link, or tempod has no permission to read it", path.Dir(o.Name))
			}
			if err == nil && isState(o.Name) && !isMark(o.Name, "deletion") && !r.deleted.endsPin(o.Name, nil) {
				err = r.save(ctx, o.Name, earlier)
			}
		}
		if err != nil {
			return err
		}
	}
	return r.keepLostState(ctx, earlier)
}

// save adds an object to the backup and removes it from earlier, unless the source cannot supply it.
func (r *run) save(ctx context.Context, name string, earlier map[string]file) error {
	content, err := readState(ctx, r.bucketOf(r.src, name), name)
	if errors.Is(err, errDiffers) {
		r.miss("", "an object that is damaged in the bucket: %v", err)
	}
	if isDamage(err) {
		return nil
	}
	if err != nil {
		return err
	}
	f, old := file{objectSum: sumOf(name, content), Stored: statePrefix + r.next.ID + "/" + name}, earlier[name]
	delete(earlier, name)
	var have []byte
	if old.objectSum == f.objectSum {
		have, _ = r.content(ctx, old) // after an error it is saved anew
	}
	if bytes.Equal(have, content) {
		f.Stored = old.Stored
	} else {
		err = put(ctx, r.b, f.Stored, content)
	}
	r.next.State = append(r.next.State, f)
	return err
}

func (c *Copy) content(ctx context.Context, f file) ([]byte, error) {
	content, err := bucket.ReadAll(ctx, c.b, f.Stored, maxObject)
	return content, cmp.Or(err, f.check(f.Stored, sumOf(f.Name, content)))
}

// notedRetention returns the retention that was set in the source of a backup.
func (c *Copy) notedRetention(ctx context.Context, m *Manifest) (retention.Settings, error) {
	at := slices.IndexFunc(m.State, func(f file) bool { return f.Name == retention.ObjectName })
	if at < 0 {
		return retention.Settings{}, nil
	}
	return retention.Read(ctx, c.b, m.State[at].Stored)
}

// lackedDeletions describes the deletions that a backup names, and the copy does not have.
func (c *Copy) lackedDeletions(m *Manifest) (missing []string) {
	for _, name := range m.Deletions {
		if !c.has(name) {
			missing = append(missing, name+", so that its deleted traces can return")
		}
	}
	return missing
}
