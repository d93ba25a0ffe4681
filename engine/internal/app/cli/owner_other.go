//go:build !unix

package cli

import (
	"os"
)

func isOfAnotherUser(os.FileInfo) bool { return false }
