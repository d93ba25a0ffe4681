// Package docs embeds the documents that tempod serves. Its tests execute the examples in all documents.
package docs

import (
	"embed"
	"io/fs"
	"strings"
)

// TraceQL describes the query language.
//
//go:embed reference/traceql.md
var TraceQL string

// Configuration describes the settings of tempod.
var Configuration = overview + join(topics, "configuration/*.md")

//go:embed configuration.md
var overview string

//go:embed configuration/*.md
var topics embed.FS

// join concatenates the embedded files that match a pattern.
func join(files embed.FS, pattern string) string {
	var all strings.Builder
	names, _ := fs.Glob(files, pattern) // the compiler has checked the pattern
	for _, name := range names {
		text, _ := files.ReadFile(name) // in memory
		all.WriteByte('\n')
		all.Write(text)
	}
	return all.String()
}
