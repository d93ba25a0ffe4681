package tempoconfig_test

import (
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/testing/script"
)

// The output of a configuration is its warnings, its mistakes, and the values of the keys that the command names.
func TestTempoConfig(t *testing.T) {
	script.Run(t, "testdata/*.txt", func(*testing.T) func([]string) string {
		return func(args []string) string {
			c := config.Default(config.TargetAll, "data")
			c.Instance.ID = "node-1"
			err := config.Parse(&c, []byte(args[len(args)-1]))
			if err == nil {
				err = c.Validate()
			}
			out := append([]string(nil), c.Warnings()...)
			if err != nil {
				out = append(out, "error: "+err.Error())
			}
			text := c.String()
			for _, key := range args[1 : len(args)-1] {
				for line := range strings.Lines(text) {
					if strings.HasPrefix(strings.TrimSpace(line), key+":") {
						out = append(out, strings.TrimSpace(line))
					}
				}
			}
			return strings.Join(out, "\n")
		}
	})
}
