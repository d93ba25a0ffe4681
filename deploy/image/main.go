// Command image adds a static Linux binary to an OCI image layout, one image per architecture. goreleaser calls it
// after each build; no Docker is needed:
//
//	image -layout dist/images -name tempod -version 1.2.3 -os linux -arch amd64 BINARY
//
// The result is LAYOUT/NAME, a directory for tools such as skopeo and oras, and LAYOUT/NAME.tar for `ctr images import`.
package main

import (
	"archive/tar"
	"bytes"
	"encoding/pem"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// user runs the containers; the Helm chart and Tempo's image use the same number.
const user = 10001

// server is the image that replaces Tempo's. It keeps its data in /var/tempo, where deployments of Tempo mount their volumes.
const server = "tempod"

const registry = "ghcr.io/ringctl/"

func main() {
	dir := flag.String("layout", "dist/images", "directory of the layouts")
	name := flag.String("name", "", "image name")
	version := flag.String("version", "", "image tag")
	system := flag.String("os", "linux", "operating system; others than linux are skipped")
	arch := flag.String("arch", "amd64", "architecture")
	archive := flag.String("archive", "", "write this file for docker load instead of a layout")
	flag.Parse()
	if *system != "linux" {
		return
	}
	write, to := run, *dir
	if *archive != "" {
		write, to = writeArchive, *archive
	}
	if err := write(to, *name, *version, *arch, flag.Arg(0)); err != nil {
		fmt.Fprintln(os.Stderr, "image:", err)
		os.Exit(1)
	}
}

func run(dir, name, version, arch, binary string) error {
	image, err := build(name, version, arch, binary)
	if err != nil {
		return err
	}
	path := filepath.Join(dir, name)
	unlock, err := lock(path)
	if err != nil {
		return err
	}
	defer unlock()
	l, err := layout.FromPath(path)
	if err != nil {
		if l, err = layout.Write(path, empty.Index); err != nil {
			return err
		}
	}
	index, err := withImage(l, image, arch)
	if err != nil {
		return err
	}
	ref := registry + name + ":" + version
	if err := l.ReplaceIndex(index, func(v1.Descriptor) bool { return true },
		layout.WithAnnotations(map[string]string{"io.containerd.image.name": ref, "org.opencontainers.image.ref.name": version})); err != nil {
		return err
	}
	return pack(path)
}

// withImage returns the index of all architectures in l, with image in the place of an earlier one for arch.
func withImage(l layout.Path, image v1.Image, arch string) (v1.ImageIndex, error) {
	images := map[string]v1.Image{arch: image}
	top, err := l.ImageIndex()
	if err != nil {
		return nil, err
	}
	before, err := partial.FindIndexes(top, func(v1.Descriptor) bool { return true })
	if err != nil {
		return nil, err
	}
	for _, index := range before {
		manifest, err := index.IndexManifest()
		if err != nil {
			return nil, err
		}
		for _, m := range manifest.Manifests {
			if m.Platform.Architecture != arch {
				if images[m.Platform.Architecture], err = index.Image(m.Digest); err != nil {
					return nil, err
				}
			}
		}
	}
	index := mutate.IndexMediaType(empty.Index, types.OCIImageIndex)
	for _, a := range slices.Sorted(maps.Keys(images)) {
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: images[a],
			Descriptor: v1.Descriptor{Platform: &v1.Platform{OS: "linux", Architecture: a}}})
	}
	return index, nil
}

// build returns an image whose only program is binary.
func build(name, version, arch, binary string) (v1.Image, error) {
	files, err := rootfs(name, binary)
	if err != nil {
		return nil, err
	}
	layer, err := tarball.LayerFromOpener(func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(files)), nil },
		tarball.WithMediaType(types.OCILayer))
	if err != nil {
		return nil, err
	}
	base := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	image, err := mutate.AppendLayers(base, layer)
	if err != nil {
		return nil, err
	}
	var env []string
	if name == server {
		// Nothing outside a container reaches its loopback. The command that starts it decides which ports to publish.
		env = []string{"TEMPOD_DATA_DIR=/var/tempo", "TEMPOD_LISTEN_ADDRESS=0.0.0.0"}
	}
	return mutate.ConfigFile(image, &v1.ConfigFile{
		OS: "linux", Architecture: arch,
		RootFS: v1.RootFS{Type: "layers", DiffIDs: []v1.Hash{must(layer.DiffID())}},
		Config: v1.Config{
			Entrypoint: []string{"/" + name}, User: fmt.Sprint(user), WorkingDir: "/data", Env: env,
			Labels: map[string]string{"org.opencontainers.image.version": version, "org.opencontainers.image.licenses": "Apache-2.0",
				"org.opencontainers.image.source": "https://github.com/ringctl/ringctl"},
		},
	})
}

func must(h v1.Hash, err error) v1.Hash {
	if err != nil {
		panic(err) // the layer was read from memory before
	}
	return h
}

// rootfs returns a tar archive with the program, certificate authorities and writable directories. Equal inputs give
// equal bytes.
func rootfs(name, binary string) ([]byte, error) {
	program, err := os.ReadFile(binary)
	if err != nil {
		return nil, err
	}
	var roots bytes.Buffer
	for r := range bundle.Roots() {
		if err := pem.Encode(&roots, &pem.Block{Type: "CERTIFICATE", Bytes: r.Certificate}); err != nil {
			return nil, err
		}
	}
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, f := range []struct {
		name string
		mode int64
		uid  int
		body []byte
	}{
		{"data/", 0o700, user, nil},
		{"var/", 0o755, 0, nil},
		{"var/tempo/", 0o700, user, nil},
		{"tmp/", 0o1777, 0, nil},
		{"etc/passwd", 0o644, 0, fmt.Appendf(nil, "%s:x:%d:%d::/data:/sbin/nologin\n", name, user, user)},
		{"etc/ssl/certs/ca-certificates.crt", 0o644, 0, roots.Bytes()},
		{name, 0o755, 0, program},
	} {
		h := &tar.Header{Name: f.name, Mode: f.mode, Uid: f.uid, Gid: f.uid, Size: int64(len(f.body)), ModTime: time.Unix(0, 0), Typeflag: tar.TypeReg}
		if f.body == nil {
			h.Typeflag = tar.TypeDir
		}
		if err := w.WriteHeader(h); err != nil {
			return nil, err
		}
		if _, err := w.Write(f.body); err != nil {
			return nil, err
		}
	}
	if name == server { // health checks and manifests written for Tempo call /tempo
		if err := w.WriteHeader(&tar.Header{Name: "tempo", Linkname: name, Mode: 0o777, ModTime: time.Unix(0, 0), Typeflag: tar.TypeSymlink}); err != nil {
			return nil, err
		}
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}

// lock lets one process at a time change a layout: goreleaser builds architectures at the same time.
func lock(path string) (func(), error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(path+".lock", os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX); err != nil {
		return nil, err
	}
	return func() { f.Close() }, nil
}

// pack writes the layout as a tar archive beside it.
func pack(path string) error {
	f, err := os.Create(path + ".tar")
	if err != nil {
		return err
	}
	defer f.Close()
	w := tar.NewWriter(f)
	if err := w.AddFS(os.DirFS(path)); err != nil {
		return err
	}
	if err := w.Close(); err != nil {
		return err
	}
	return f.Close()
}
