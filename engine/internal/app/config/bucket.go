package config

import (
	"github.com/ringctl/ringctl/engine/internal/bucket/azure"
	"github.com/ringctl/ringctl/engine/internal/bucket/gcs"
	"github.com/ringctl/ringctl/engine/internal/bucket/s3"
)

// BucketConfig configures where objects are stored.
type BucketConfig struct {
	Backend string `yaml:"backend"` // local, s3, gcs, azure
	Local   struct {
		Path string `yaml:"path"`
	} `yaml:"local"`
	S3    s3.Config    `yaml:"s3"`
	GCS   gcs.Config   `yaml:"gcs"`
	Azure azure.Config `yaml:"azure"`
}

func (p *problems) bucket(key string, c *BucketConfig) {
	p.oneOf(key+".backend", c.Backend, "local", "s3", "gcs", "azure")
	var err error
	switch c.Backend {
	case "local":
		p.check(c.Local.Path != "", "%s.local.path is empty", key)
	case "s3":
		p.check(c.S3.Bucket != "" && c.S3.Endpoint != "", "%s.s3 needs bucket and endpoint", key)
	case "gcs":
		err = c.GCS.Validate()
	case "azure":
		err = c.Azure.Validate()
	}
	p.check(err == nil, "%s: %v", key, err)
}
