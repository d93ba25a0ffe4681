package main

import (
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// writeArchive writes one image for `docker load`, with the tags version and latest.
func writeArchive(path, program, version, arch, binary string) error {
	image, err := build(program, version, arch, binary)
	if err != nil {
		return err
	}
	tags := map[name.Tag]v1.Image{}
	for _, text := range []string{version, "latest"} {
		tag, err := name.NewTag(registry + program + ":" + text)
		if err != nil {
			return err
		}
		tags[tag] = image
	}
	return tarball.MultiWriteToFile(path, tags)
}
