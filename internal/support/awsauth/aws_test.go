package awsauth

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/support/renewing"
)

func TestARotatedKeyIsRead(t *testing.T) {
	file := filepath.Join(t.TempDir(), "credentials")
	for name, value := range map[string]string{
		"AWS_SHARED_CREDENTIALS_FILE": file, "AWS_CONFIG_FILE": os.DevNull, "AWS_EC2_METADATA_DISABLED": "true",
	} {
		t.Setenv(name, value)
	}
	write := func(key string) error {
		return os.WriteFile(file, fmt.Appendf(nil, "[p]\naws_access_key_id=%s\naws_secret_access_key=%[1]s\n", key), 0o600)
	}
	synctest.Test(t, func(t *testing.T) {
		written := write("first")
		cfg, err := Options{Region: "r", Profile: "p"}.Load(t.Context())
		if err := errors.Join(written, err); err != nil {
			t.Fatal(err)
		}
		for _, c := range [][2]string{{"first", "first"}, {"", "first"}, {"second", "second"}} {
			written := write(c[0])
			time.Sleep(renewing.Reread + time.Second)
			if got, err := cfg.Credentials.Retrieve(t.Context()); got.AccessKeyID != c[1] {
				t.Errorf("with %q in the file: got %q and %v, want %q", c[0], got.AccessKeyID, errors.Join(written, err), c[1])
			}
		}
	})
}
