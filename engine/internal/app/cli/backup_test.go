package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDestinationsOfABackup(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"empty": "", "other": "storage: {trace: {backend: gcs, gcs: {bucket_name: far, prefix: x}}}",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for args, want := range map[string]string{
		"--to copy":                           "local " + filepath.Join("copy", "blocks"),
		"--to s3://far/a/b":                   "s3:s3.amazonaws.com/far/a/b",
		"--to gs://far":                       "gcs:far/",
		"--to.config.file DIR/other":          "gcs:far/x",
		"--to.config.file DIR/empty":          "names no bucket",
		"--to azure://far":                    "storage_account_name",
		"--to s3:far/a":                       "such as s3://BUCKET/PREFIX",
		"--to me@host:/backup":                "want a directory, or a URL",
		"--to ./s3:far":                       "local " + filepath.Join("s3:far", "blocks"),
		"--to s3":                             "local " + filepath.Join("s3", "blocks"),
		"--to copy --keep-last 3":             "no effect without --prune",
		"prune --from copy":                   "choose the backups to keep",
		"prune --from copy --keep-last -1":    "choose the backups to keep",
		"list":                                "either --from or --from.config.file",
		"--to gs://":                          "bucket_name",
		"--to ftp://far":                      "want a directory, or a URL",
		"":                                    "either --to or --to.config.file",
		"--to copy --to.config.file other":    "either --to or --to.config.file",
		"--to copy --bucket-only --node a:90": "--node has no effect",
	} {
		t.Setenv("AZURE_STORAGE_ACCOUNT", "")
		fields := strings.Fields("backup " + strings.Replace(args, "DIR", dir, 1))
		o, err := parseArgs(fields, func(string) (string, bool) { return "", false }, io.Discard)
		if err != nil {
			t.Fatal(err)
		}
		to, err := o.backup.checkFlags(&o.config.Storage.Trace.BucketConfig)
		got := map[string]string{
			"local": "local " + to.Local.Path, "gcs": "gcs:" + to.GCS.Bucket + "/" + to.GCS.Prefix,
			"s3": "s3:" + to.S3.Endpoint + "/" + to.S3.Bucket + "/" + to.S3.Prefix,
		}[to.Backend]
		if err != nil {
			got = fmt.Sprint(err)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%q: got %q, want %q", args, got, want)
		}
	}
}
