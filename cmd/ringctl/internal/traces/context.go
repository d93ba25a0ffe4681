package traces

import (
	"net/url"

	"github.com/spf13/pflag"

	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/settings"
)

// traceSetting is a flag that describes how to reach traces, and its place in a context.
type traceSetting struct {
	flag, usage string
	value       *string
}

func traceSettings(t *settings.Traces) []traceSetting {
	return []traceSetting{
		{"api", "base `URL` of the query API (default: a query-frontend of the cluster)", &t.API},
		{"otlp", "base `URL` of the OTLP/HTTP receiver (default: a distributor of the cluster)", &t.OTLP},
		{"tenant", "`tenant` of the traces, if the cluster has several", &t.Tenant},
		{"token-file", "`file` with the tenant's token, if the cluster has tokens", &t.TokenFile},
	}
}

// AddFlags adds the flags of all trace settings but those in a list that is separated by spaces.
func AddFlags(flags *pflag.FlagSet, t *settings.Traces, except string) {
	for _, s := range traceSettings(t) {
		if !cli.Among(except, s.flag) {
			flags.StringVar(s.value, s.flag, "", s.usage)
		}
	}
}

// Update copies the given flags to t, and reports whether there are any.
func Update(flags *pflag.FlagSet, t *settings.Traces) (changed bool, err error) {
	for _, s := range traceSettings(t) {
		if flags.Changed(s.flag) {
			*s.value, changed = flags.Lookup(s.flag).Value.String(), true
		}
	}
	if err := checkBaseURL("api", t.API); err != nil {
		return false, err
	}
	return changed, checkBaseURL("otlp", t.OTLP)
}

// checkBaseURL checks the value of a flag. The error omits it, because it may contain a password.
func checkBaseURL(flag, value string) error {
	if value == "" {
		return nil
	}
	u, err := url.Parse(value)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || u.RawQuery != "" || u.Fragment != "" {
		return cli.UsageError("invalid --%s: use http://HOST:PORT or https://HOST:PORT, optionally with a path", flag)
	}
	if _, set := u.User.Password(); set {
		return cli.UsageError("invalid --%s: it contains a password; "+
			"keep the user in the URL and pass the password with --token-file", flag)
	}
	return nil
}
