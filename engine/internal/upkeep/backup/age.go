package backup

import (
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
)

// notePrefix precedes the Unix time of the last complete backup in the name of an empty object of the source. It lies
// in a directory that tempod has made and is only listed, so tempod can use it whichever user runs the backup.
const notePrefix = bucket.ClusterIDPrefix + "backup-"

// LastGood returns the start of the last complete backup of a bucket. It is the Unix epoch if all attempts have
// failed, and zero if there was none.
func LastGood(ctx context.Context, b bucket.Bucket) (last time.Time, _ error) {
	notes, err := list(ctx, b, notePrefix)
	for _, o := range notes.without(notePrefix) {
		if seconds, err := strconv.ParseInt(o.Name, 10, 64); err == nil && seconds >= last.Unix() {
			last = time.Unix(seconds, 0)
		}
	}
	return last, err
}

// Note records the outcome of a run in its source. The note also shows the clock of the source, which matters if the
// destination is a disk of this machine: the error wraps [ErrClock] if the run began in the source's future.
func Note(ctx context.Context, src bucket.Bucket, began time.Time, complete bool) error {
	l, err := list(ctx, src, bucket.ClusterIDPrefix)
	notes, name := l.below(notePrefix), notePrefix+"0"
	if err != nil || len(l) == 0 || (!complete && len(notes) > 0) {
		return err
	}
	if complete {
		name = notePrefix + strconv.FormatInt(began.Unix(), 10)
	}
	err = src.Put(ctx, name, strings.NewReader(""), 0)
	for _, o := range notes {
		if err == nil && o.Name != name {
			err = src.Delete(ctx, o.Name)
		}
	}
	if err != nil || !complete {
		return err
	}
	note, err := src.Stat(ctx, name)
	if err != nil {
		return err
	}
	return checkAhead("this machine", began, "the source", note.Modified)
}
