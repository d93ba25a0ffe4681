package cli

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/support/folderlock"
	"github.com/ringctl/ringctl/internal/support/shell"
)

// location holds the two flags that can name a copy.
type location struct {
	flag        string // to or from
	place, file string
	expand      bool // variables in file
}

func (l *location) bindFlags(fs *flag.FlagSet, name string) {
	l.flag = "--" + name
	fs.StringVar(&l.place, name, "",
		"the backup location: a directory `DIR`, or s3://, "+
			"gs:// or azure://BUCKET/PREFIX with the settings and credentials in storage.trace")
	fs.StringVar(&l.file, name+".config.file", "",
		"the backup location: the bucket that another configuration `FILE` names")
}

// asSource returns the flag with which a restore names the copy.
func (l *location) asSource() string {
	if l.file != "" {
		return "--from.config.file " + shell.Quote(l.file)
	}
	return "--from " + shell.Quote(l.place)
}

// remoteName matches the remote places of restic, rclone and scp, but no drive of Windows.
var remoteName = regexp.MustCompile(`^([^/\\]{2,}|):|^(s3|gs|azure)//`)

// bucket returns the bucket of the copy. own is that of the installation.
func (l *location) bucket(own *config.BucketConfig) (to config.BucketConfig, err error) {
	if (l.place == "") == (l.file == "") {
		return to, fmt.Errorf("name the backup location with either %[1]s or %[1]s.config.file (see --help)", l.flag)
	}
	if l.file != "" {
		other := config.Default(config.TargetAll, "")
		other.Storage.Trace.Local.Path = ""
		err = config.ReadFile(&other, l.file, l.expand)
		to = other.Storage.Trace.BucketConfig
		if err == nil && to.Backend == "local" && to.Local.Path == "" {
			err = fmt.Errorf("%s names no bucket; set storage.trace in it", l.file)
		}
		return to, cmp.Or(err, other.Validate())
	}
	to = *own
	scheme, rest, _ := strings.Cut(l.place, "://")
	name, prefix, _ := strings.Cut(rest, "/")
	switch {
	case !remoteName.MatchString(l.place) && scheme == l.place:
		to.Backend, to.Local.Path = "local", filepath.Join(l.place, "blocks")
	case scheme == "s3":
		to.Backend, to.S3.Bucket, to.S3.Prefix = "s3", name, prefix
		to.S3.Endpoint = cmp.Or(to.S3.Endpoint, "s3.amazonaws.com")
		err = to.S3.Validate()
	case scheme == "gs":
		to.Backend, to.GCS.Bucket, to.GCS.Prefix = "gcs", name, prefix
		err = to.GCS.Validate()
	case scheme == "azure":
		to.Backend, to.Azure.Container, to.Azure.Prefix = "azure", name, prefix
		err = to.Azure.Validate()
	default:
		err = fmt.Errorf("%s %s: want a directory, or a URL such as s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or "+
			"azure://CONTAINER/PREFIX; if you mean a directory with this name, put ./ before it", l.flag, l.place)
	}
	return to, err
}

// hasStopped reports whether a tempod has used a WAL directory and has ended. While it runs, the error says so.
func hasStopped(wal string) (stopped bool, _ error) {
	dir := filepath.Join(wal, "compaction")
	if _, err := os.Stat(filepath.Join(dir, folderlock.Name)); err != nil {
		return false, nil
	}
	lock, err := folderlock.Acquire(dir)
	if errors.Is(err, folderlock.ErrInUse) {
		return false, err
	}
	return err == nil && lock.Close() == nil && lock.Enforced(), nil
}
