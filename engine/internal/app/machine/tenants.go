package machine

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/google/uuid"

	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// TenantFolders keeps tenants apart where the file system does not. The zero value accepts every tenant. Call Add
// before the other methods, which are safe for concurrent use.
//
// The name of a tenant is that of its folders. If Shop and shop shared one, the blocks of shop would be listed under
// Shop, so that shop had no results, and each could delete the traces of the other. So the first spelling takes the
// folder before its first span is acknowledged, and all others are refused. The file system decides, and not a table
// in this process, because that also holds after a restart and for other processes with the same folder.
type TenantFolders struct {
	dirs []string
	// owners has the accepted tenants by their names in lower case. A bucket removes an empty folder, and its tenant
	// must not lose the name while it has spans in memory.
	owners sync.Map
}

// Add adds a folder with one folder for each tenant, on a file system that ignores case.
func (t *TenantFolders) Add(dir string) { t.dirs = append(t.dirs, dir) }

// Claim gives a tenant its folders. The error wraps [tenant.ErrInvalid] if it can never have them.
func (t *TenantFolders) Claim(id string) error { return t.check(id, true) }

// Check returns an error that wraps [tenant.ErrInvalid] if the folders of a tenant would be those of another.
func (t *TenantFolders) Check(id string) error { return t.check(id, false) }

func (t *TenantFolders) check(id string, claim bool) error {
	if len(t.dirs) == 0 {
		return nil
	}
	key := strings.ToLower(id)
	if owner, ok := t.owners.Load(key); ok {
		return sameName(id, owner.(string))
	}
	if err := tenant.Valid(id); err != nil {
		return err
	}
	if err := t.checkListed(id); err != nil || !claim {
		return err
	}
	for _, dir := range t.dirs {
		if err := os.MkdirAll(filepath.Join(dir, id), 0o700); err != nil {
			return fmt.Errorf("create the directory of tenant %s: %w", id, err)
		}
	}
	if err := t.checkListed(id); err != nil { // another spelling may have come first after all
		return err
	}
	owner, _ := t.owners.LoadOrStore(key, id)
	return sameName(id, owner.(string))
}

func (t *TenantFolders) checkListed(id string) error {
	for _, dir := range t.dirs {
		exists := func() bool {
			_, err := os.Lstat(filepath.Join(dir, id))
			return err == nil
		}
		existed := exists()
		names, err := namesIn(dir)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("look for the directory of tenant %s: %w", id, err)
		}
		for _, name := range names {
			if name != id && strings.EqualFold(name, id) {
				return sameName(id, name)
			}
		}
		if existed && !slices.Contains(names, id) && exists() { // Windows and FAT drop a final dot
			return fmt.Errorf("%w %q: the file system of tempod would store it under another name; rename the tenant",
				tenant.ErrInvalid, id)
		}
	}
	return nil
}

func sameName(id, owner string) error {
	if id == owner {
		return nil
	}
	return fmt.Errorf("%w %q: another tenant differs from it only in letter case, which the file system of tempod "+
		"ignores; correct the spelling, or keep the data on a file system that tells case apart", tenant.ErrInvalid, id)
}

// CheckLinks returns an error if a local bucket has a symbolic link in place of the folder of a tenant with blocks. A
// listing does not follow links, so none of these blocks could be queried.
func CheckLinks(root string) error {
	entries, _ := os.ReadDir(root) // the catalog reports an error
	for _, e := range entries {
		if e.Type() != fs.ModeSymlink || tenant.Valid(e.Name()) != nil {
			continue
		}
		path := filepath.Join(root, e.Name())
		names, _ := namesIn(path) // the catalog reports a link that leads nowhere
		if slices.ContainsFunc(names, func(name string) bool { return uuid.Validate(name) == nil }) {
			return fmt.Errorf("the directory of a tenant, %s, is a symbolic link, which tempod does not follow within the "+
				"bucket; move the directory there, or mount it there", path)
		}
	}
	return nil
}
