package local

import (
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// tempMark stands between the name of an object and a random number in the name of its unfinished file.
const tempMark = ".tempod-"

// unfinishedName matches the unfinished files of this package. Other programs end their files in ".tmp" too, and may
// share the folder. Earlier releases wrote no mark, so their files count only as parts of a block, or in the folders
// that tempod has for itself.
var unfinishedName = regexp.MustCompile(`\.tempod-\d+\.tmp$` +
	`|^[^/]+/[0-9a-f-]{36}/((data|resources)\.parquet|meta(\.tempod)?\.json|summary-[0-9a-f-]+)\.\d+\.tmp$` +
	`|^~(backup|cluster|index|marks|reserve|retention|traces|unpinned|workers)/(.+\.)?\d+\.tmp$`)

func (b *Bucket) isUnfinished(path string) bool {
	if !strings.HasSuffix(path, tempSuffix) {
		return false
	}
	name, err := filepath.Rel(b.root, path)
	return err == nil && unfinishedName.MatchString(filepath.ToSlash(name))
}

// RemoveUnfinished removes the files of interrupted writes that have not changed for some time, to free their space
// sooner than [Open] would. A Put that is still at work on such a file fails and leaves the old state.
func (b *Bucket) RemoveUnfinished(age time.Duration) error {
	return b.removeUnfinished(time.Now().Add(-age))
}
