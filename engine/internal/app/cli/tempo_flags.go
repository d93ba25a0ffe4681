package cli

import (
	"flag"

	"github.com/ringctl/ringctl/engine/internal/app/config"
)

// tempoFlag is the usage of flags that exist for command lines written for Tempo. The help omits them.
const tempoFlag = "as in Tempo"

// bindTempoFlags defines the flags of Tempo that tempod has under another name, as a key only, or not at all.
func bindTempoFlags(fs *flag.FlagSet, c *config.Config) {
	s := &c.Storage.Trace
	for name, value := range map[string]*string{
		"live-store.instance-availability-zone":    &c.Instance.Zone,
		"storage.trace.backend":                    &s.Backend,
		"storage.trace.wal.path":                   &s.WAL.Path,
		"storage.trace.local.path":                 &s.Local.Path,
		"storage.trace.gcs.bucket":                 &s.GCS.Bucket,
		"storage.trace.s3.bucket":                  &s.S3.Bucket,
		"storage.trace.s3.endpoint":                &s.S3.Endpoint,
		"storage.trace.s3.access_key":              &s.S3.AccessKey,
		"storage.trace.s3.secret_key":              (*string)(&s.S3.SecretKey),
		"storage.trace.azure.storage_account_name": &s.Azure.Account,
		"storage.trace.azure.storage_account_key":  (*string)(&s.Azure.Key),
	} {
		fs.StringVar(value, name, *value, tempoFlag)
	}
	fs.BoolVar(&c.MultiTenant, "auth.enabled", c.MultiTenant, tempoFlag)
	fs.BoolVar(&c.Frontend.MCP.Enabled, "query-frontend.mcp-server.enabled", c.Frontend.MCP.Enabled, tempoFlag)
	fs.IntVar(&c.Memberlist.MessageHistoryBufferBytes, "memberlist.message-history-buffer-bytes", c.Memberlist.MessageHistoryBufferBytes, tempoFlag)
	fs.Var(fs.Lookup("memberlist.join").Value, "memberlist.host-port", tempoFlag)
	fs.Bool("config.verify-errors-only", true, tempoFlag) // warnings never fail --config.verify
	ignore := func(name string) func(string) error {
		return func(string) error {
			config.Warn(c, "-"+name+" has no effect: tempod has no such feature")
			return nil
		}
	}
	for _, name := range []string{"mem-ballast-size-mbs", "mutex-profile-fraction", "block-profile-threshold"} {
		fs.Func(name, tempoFlag, ignore(name))
	}
	for _, name := range []string{"enable-go-runtime-metrics", "span-profiling"} {
		fs.BoolFunc(name, tempoFlag, ignore(name))
	}
}
