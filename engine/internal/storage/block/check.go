package block

import (
	"context"
	"errors"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
)

// Check reads the files of the block from a bucket, past all caches, and compares the resources and each page with
// their checksums. It returns a [*CorruptError] if one differs.
func (b *Block) Check(ctx context.Context, from bucket.Bucket) error {
	resources, err := bucket.ReadAll(ctx, from, b.prefix+ResourcesName, b.meta.ResourcesBytes)
	if err == nil {
		err = verify(resources, b.meta.ResourcesCRC)
	}
	if err != nil {
		return b.wrapError(ResourcesName, err)
	}
	return b.wrapError(DataName, b.checkData(ctx, from))
}

func (b *Block) checkData(ctx context.Context, from bucket.Bucket) error {
	tail := make([]byte, b.meta.DataBytes-b.meta.DataIndex)
	if _, err := from.ReadAt(ctx, b.dataName, tail, b.meta.DataIndex); err != nil {
		return err
	}
	if err := verify(tail, b.meta.DataIndexCRC); err != nil {
		return err
	}
	f, _, err := parquet.ParseTail(tail, b.meta.DataBytes)
	if f == nil || err != nil {
		return errors.Join(parquet.ErrDamaged, err)
	}
	data, err := from.Get(ctx, b.dataName)
	if err != nil {
		return err
	}
	defer data.Close()
	return f.CheckPages(data)
}
