package backendworker

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// signature is the field created_by in the footer of the Parquet files of every release, in Thrift's compact protocol,
// with the header of the next field. That field takes three bytes for each column, and ends the footer.
const (
	signature       = "\x07ringctl\x19"
	signatureWithin = 256 << 10
)

// removeIfOwn removes a folder without a readable meta.json, if its content shows that tempod has written it.
//
// People share buckets, and "exports/<UUID>/data.parquet" looks like an interrupted upload, as "jobs/<UUID>/meta.json"
// looks like a damaged block. So each object must have the name of a part of a block, and a Parquet file must have
// tempod's signature. Any other folder stays, and is examined again only when its time changes.
func (w *maintenanceWorker) removeIfOwn(
	ctx context.Context, t *ownedTenant, id block.ID, modified time.Time, objects []bucket.Object, why string, more ...any,
) error {
	isOwn, err := w.isOwnFolder(ctx, t.id, id, objects)
	if err != nil {
		return err
	}
	if isOwn {
		return w.remove(ctx, t.id, id, why, more...)
	}
	t.foreign[id] = modified
	w.log.Warn("a directory of the bucket looks like the remains of a block, but nothing shows that tempod has written "+
		"it, so tempod does not delete it; remove it yourself if it is not needed", "directory", block.Path(t.id, id))
	return nil
}

func (t *ownedTenant) isForeign(id block.ID, modified time.Time) bool {
	examined, ok := t.foreign[id]
	return ok && examined.Equal(modified)
}

func (w *maintenanceWorker) listFolder(
	ctx context.Context, tenantID string, id block.ID,
) (objects []bucket.Object, _ error) {
	err := w.b.List(ctx, block.Path(tenantID, id), func(o bucket.Object) error {
		objects = append(objects, o)
		return nil
	})
	return objects, err
}

func (w *maintenanceWorker) isOwnFolder(
	ctx context.Context, tenantID string, id block.ID, objects []bucket.Object,
) (bool, error) {
	var parquet []bucket.Object
	needsProof := false // a removal that was interrupted may have left only summaries, whose names have checksums
	for _, o := range objects {
		switch strings.TrimPrefix(o.Name, block.Path(tenantID, id)) {
		case block.DataName, block.ResourcesName:
			parquet, needsProof = append(parquet, o), true
		case block.MetaName:
			needsProof = true
		default:
			if _, ok := summary.ParseName(strings.TrimPrefix(o.Name, tenantID+"/")); !ok {
				return false, nil
			}
		}
	}
	for _, o := range parquet {
		if isSigned, err := w.isSigned(ctx, o); isSigned || err != nil {
			return isSigned, err
		}
	}
	return !needsProof, nil
}

func (w *maintenanceWorker) isSigned(ctx context.Context, o bucket.Object) (bool, error) {
	tail := make([]byte, min(o.Size, signatureWithin))
	_, err := w.b.ReadAt(ctx, o.Name, tail, o.Size-int64(len(tail)))
	if errors.Is(err, io.EOF) || errors.Is(err, bucket.ErrNotFound) || errors.Is(err, bucket.ErrDenied) {
		return false, nil
	}
	return err == nil && bytes.HasSuffix(tail, []byte("PAR1")) && bytes.Contains(tail, []byte(signature)), err
}
