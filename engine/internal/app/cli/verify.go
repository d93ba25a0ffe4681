package cli

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/limits"
	"github.com/ringctl/ringctl/engine/internal/upkeep/retention"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// printVerified prints a configuration for --config.verify. It ends with what follows from several settings together,
// as comments, so that the output is still a configuration file.
func printVerified(cfg *config.Config, stdout, stderr io.Writer) {
	for _, w := range cfg.Warnings() {
		fmt.Fprintf(stderr, "tempod: %s\n", w)
	}
	fmt.Fprint(stdout, cfg.String())
	for _, line := range slices.Concat(describeListeners(cfg), describeRetentions(cfg)) {
		fmt.Fprintf(stdout, "# %s\n", line)
	}
}

func describeListeners(cfg *config.Config) []string {
	api := net.JoinHostPort(cmp.Or(cfg.Server.HTTPAddress, cfg.APIHost()), strconv.Itoa(cfg.Server.HTTPPort))
	lines := []string{"The HTTP API listens on " + describeAddress(api, "server.http_listen_address")}
	if !cfg.Has(config.TargetDistributor) {
		return lines
	}
	for _, l := range config.Listeners(cfg) {
		if l.Address != "" {
			where := describeAddress(l.Address, "its endpoint")
			lines = append(lines, fmt.Sprintf("The receiver %s listens on %s", l.Protocol, where))
		}
	}
	return lines
}

// describeAddress returns an address with the machines that reach it. The setting is the one that changes its address.
func describeAddress(address, setting string) string {
	host, port, _ := net.SplitHostPort(address) // Validate has checked it
	switch ip := net.ParseIP(host); {
	case host == "" || ip.IsUnspecified():
		return "port " + port + " of all interfaces."
	case host == "localhost" || ip.IsLoopback():
		return address + ", for this machine only. To admit other machines, set " + setting + "."
	}
	return address + "."
}

func describeRetentions(cfg *config.Config) []string {
	all, err := limits.ConfiguredRetentions(cfg)
	if err != nil { // a configuration is often checked on a machine that lacks the other files
		return []string{fmt.Sprintf("The retention is unknown, because the overrides cannot be read: %q", err.Error())}
	}
	lines := []string{"Traces are kept " + describeRetention(all.Shared)}
	for _, id := range slices.Sorted(maps.Keys(all.Tenants)) {
		lines = append(lines, fmt.Sprintf("Traces of the tenant %q are kept %s", id, describeRetention(all.Tenants[id])))
	}
	return lines
}

func describeRetention(s retention.Setting) string {
	const day = 24 * time.Hour
	text := "for ever"
	if s.Period > 0 && s.Period%day == 0 {
		text = "for " + humanize.Count(int(s.Period/day), "day")
	} else if s.Period > 0 {
		text = "for " + humanize.Duration(s.Period)
	}
	if s.Size.Bytes > 0 {
		text += fmt.Sprintf(", up to %d bytes", s.Size.Bytes)
	}
	return text + "."
}
