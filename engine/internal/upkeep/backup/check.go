package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

var errDiffers = errors.New("its content differs from what was written")

// isDamage reports whether an error is about what is stored, so that another attempt would fail too.
func isDamage(err error) bool {
	_, corrupt := errors.AsType[*block.CorruptError](err)
	_, foreign := errors.AsType[*block.ForeignError](err)
	return corrupt || foreign || errors.Is(err, errDiffers) || errors.Is(err, bucket.ErrNotFound)
}

// examine describes a block of the copy. It reads the data only if that has changed since its check, or has had none.
func (r *run) examine(ctx context.Context, k blockKey) (e *entry, err error) {
	checked, _ := r.find(runPrefix + r.prev.ID + manifestSuffix)
	if old := r.saved[k]; old != nil && !old.Damaged && r.prev.ID != mirrorID {
		e = new(*old)
		e.Lost = nil
	} else {
		objects, hasRecord, err := r.objectsOf(ctx, k)
		if err != nil {
			return nil, err
		}
		if !hasRecord {
			return r.check(ctx, k, objects)
		}
		if e, err = r.describe(ctx, k, objects); err != nil {
			return nil, err
		}
		checked, _ = r.find(recordName(k))
	}
	isSuspect := r.Verify || (r.saved[k] != nil && r.saved[k].Damaged)
	for _, want := range e.Objects {
		if o, _ := r.find(k.folder() + want.Name); isSuspect || o.Size != want.Bytes || o.Modified.After(checked.Modified) {
			_, err := readSum(ctx, r.b, k.folder()+want.Name, want)
			if err != nil && !isDamage(err) {
				return nil, err
			}
			e.Damaged = e.Damaged || err != nil
		}
	}
	return e, nil
}

// describe reads the meta.json of a block. If that tells nothing, any earlier span may be in the block.
func (r *run) describe(ctx context.Context, k blockKey, objects []objectSum) (*entry, error) {
	m, err := block.ReadMeta(ctx, r.b, k.Tenant, k.ID)
	if err != nil && !isDamage(err) {
		return nil, err
	}
	e := new(*cmp.Or(r.saved[k], &entry{blockKey: k, End: r.Began, Latest: r.Began}))
	foreign, isForeign := errors.AsType[*block.ForeignError](err)
	if err == nil {
		e = newEntry(m)
	} else if isForeign {
		e.Format = foreign.Format
	}
	e.Objects, e.Lost, e.Damaged = objects, nil, err != nil && !isForeign
	return e, nil
}

// check reads a block back, compares it with what was written, and decodes each span. The last step finds damage that
// the source has too, so that such a block is no proof that its inputs may go.
func (r *run) check(ctx context.Context, k blockKey, objects []objectSum) (*entry, error) {
	e, err := r.describe(ctx, k, objects)
	if err != nil || e.Damaged {
		return e, err
	}
	stored, isOwn := r.b, e.Format == ""                           // blocks of Tempo, and of later releases, are only compared
	if _, isFolder := stored.(*local.Bucket); isOwn && !isFolder { // decoding would take a request for each page
		dir, err := os.MkdirTemp(r.Scratch, "tempod-backup-*.tmp")
		if err != nil {
			return nil, err
		}
		defer os.RemoveAll(dir) //nolint:errcheck // it is a temporary folder
		err = block.Download(ctx, r.b, k.Tenant, k.ID, filepath.Join(dir, k.Tenant, k.ID))
		if err != nil {
			return e, e.noteDamage(err)
		}
		if stored, err = local.OpenExisting(dir); err != nil {
			return nil, err
		}
	}
	for i, want := range objects {
		objects[i], err = readSum(ctx, stored, k.folder()+want.Name, want)
		if err != nil {
			return nil, err
		}
	}
	if isOwn {
		if err := decode(ctx, stored, k); err != nil {
			return e, e.noteDamage(err)
		}
	}
	if _, hasRecord, err := r.objectsOf(ctx, k); hasRecord {
		return e, err
	}
	return e, writeJSON(ctx, r.b, recordName(k), record{version, objects})
}

// noteDamage marks the block if an error shows damage, and returns any other error.
func (e *entry) noteDamage(err error) error {
	if !isDamage(err) {
		return err
	}
	e.Damaged = true
	return nil
}

// readSum reads an object, compares it, and returns its checksum.
func readSum(ctx context.Context, b bucket.Bucket, name string, want objectSum) (objectSum, error) {
	got := objectSum{Name: want.Name}
	from, err := b.Get(ctx, name)
	if err == nil {
		_, err = io.Copy(&got, from)
		err = errors.Join(err, from.Close())
	}
	return got, cmp.Or(err, want.check(name, got))
}

func decode(ctx context.Context, b bucket.Bucket, k blockKey) error {
	open, err := block.Open(ctx, b, k.Tenant, k.ID, block.OpenOptions{})
	if err != nil {
		return err
	}
	for _, s := range open.Segments() {
		rows := columnar.NewBitmap(s.Info().Rows)
		rows.Fill(s.Info().Rows)
		if err := s.Spans(ctx, rows.Append(nil), func(columnar.RawSpan) error { return nil }); err != nil {
			return err
		}
	}
	return nil
}

// Check reads each object of some backups once, and returns what keeps them from being restored whole.
func (c *Copy) Check(ctx context.Context, ids []string) (problems []string, _ error) {
	read := map[string]error{}
	for _, id := range ids {
		m, err := c.Read(ctx, id)
		if err == nil && id == ids[len(ids)-1] {
			_, err = deletions{}.add(ctx, c.b)
			m.Missing = append(m.Missing, c.lackedDeletions(m)...)
		}
		if isDamage(err) {
			problems = append(problems, fmt.Sprintf("backup %s: %v", id, err))
			continue
		}
		if err != nil {
			return nil, err
		}
		for _, f := range m.files() {
			if _, ok := read[f.Stored]; !ok {
				_, read[f.Stored] = readSum(ctx, c.b, f.Stored, f.objectSum)
			}
			if err := read[f.Stored]; isDamage(err) || errors.Is(err, bucket.ErrDenied) {
				problems = append(problems, fmt.Sprintf("backup %s: %v", id, err))
			} else if err != nil {
				return nil, err
			}
		}
		if len(m.Missing) > 0 && id == ids[len(ids)-1] { // a later run makes up for what earlier ones have missed
			problems = append(problems, "backup "+id+" may lack "+strings.Join(m.Missing, "; "))
		}
	}
	return problems, nil
}
