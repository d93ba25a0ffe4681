package assembly

import (
	"errors"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/support/durable"
)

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
