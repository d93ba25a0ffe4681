//go:build unix

package durable

import "syscall"

// noFollow refuses a path whose last part is a symbolic link.
const noFollow = syscall.O_NOFOLLOW
