package rings

import (
	"errors"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// NewMemory returns the memory in which gossip keeps the addresses of the other nodes. A node whose file has none asks
// inBucket, once.
func NewMemory(path string, inBucket func() []string, log *slog.Logger) gossip.Memory {
	return recordedMembers{membersFile{path, log}, sync.OnceValue(inBucket)}
}

// membersFile implements gossip.Memory with a file that has one address in each line. A process works without it, as
// on a read-only file system.
type membersFile struct {
	path string
	log  *slog.Logger
}

// LoadMembers leaves out damaged lines.
func (f membersFile) LoadMembers() []string {
	text, _ := os.ReadFile(f.path) // a new disk has none
	return slices.DeleteFunc(strings.Fields(string(text)), func(line string) bool {
		_, err := netip.ParseAddrPort(line)
		return err != nil
	})
}

// SaveMembers replaces the file.
func (f membersFile) SaveMembers(addrs []string) {
	text := strings.Join(addrs, "\n") + "\n"
	if err := errors.Join(os.MkdirAll(filepath.Dir(f.path), 0o700), durable.WriteFile(f.path, []byte(text))); err != nil {
		f.log.Debug("members not saved", "err", err)
	}
}

// recordedMembers adds the addresses in the bucket to the memory of a node that has none.
type recordedMembers struct {
	membersFile
	inBucket func() []string
}

// LoadMembers implements gossip.Memory.
func (m recordedMembers) LoadMembers() []string {
	if addrs := m.membersFile.LoadMembers(); len(addrs) > 0 {
		return addrs
	}
	return m.inBucket()
}
