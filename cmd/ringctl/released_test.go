package main

import (
	"testing"

	"github.com/spf13/pflag"

	"github.com/ringctl/ringctl/internal/released"
)

func TestReleasedDemoFlags(t *testing.T) {
	var names []string
	demoCommand(environment()).Flags().VisitAll(func(f *pflag.Flag) { names = append(names, "--"+f.Name) })
	released.Check(t, "ringctl-demo-flags", names)
}
