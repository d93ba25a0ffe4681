package memory

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"strconv"
	"strings"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// FromCgroup returns the memory that the control group allows the process. That is the lower of memory.max, at which
// it is killed, and memory.high, above which it is slowed to a crawl. It is a [memlimit.Provider].
func FromCgroup() (uint64, error) { return lowerToHigh(os.DirFS("/"), memlimit.FromCgroup) }

func lowerToHigh(root fs.FS, hard memlimit.Provider) (uint64, error) {
	limit, err := hard()
	if err != nil && !errors.Is(err, memlimit.ErrNoLimit) {
		return 0, err
	}
	groups, _ := fs.ReadFile(root, "proc/self/cgroup") // only version 2 has memory.high
	_, group, _ := strings.Cut("\n"+string(groups), "\n0::/")
	group, _, _ = strings.Cut(group, "\n")
	for group = path.Clean("/" + group); ; group = path.Dir(group) { // a group is also bound by those above it
		text, _ := fs.ReadFile(root, path.Join("sys/fs/cgroup", group, "memory.high"))
		high, notNumber := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 63)
		if notNumber == nil && high > 0 && (err != nil || high < limit) {
			limit, err = high, nil
		}
		if group == "/" {
			return limit, err
		}
	}
}
