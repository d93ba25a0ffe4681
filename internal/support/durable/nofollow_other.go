//go:build !unix

package durable

// noFollow has no effect: creating symbolic links needs a privilege on Windows.
const noFollow = 0
