// Package secret keeps passwords and keys out of logs and printed configurations.
package secret

import "log/slog"

const asterisks = "********"

// Secret is a string that is printed as asterisks.
type Secret string

// String returns asterisks.
func (s Secret) String() string {
	if s == "" {
		return ""
	}
	return asterisks
}

// GoString returns asterisks.
func (s Secret) GoString() string { return s.String() }

// LogValue returns asterisks.
func (s Secret) LogValue() slog.Value { return slog.StringValue(s.String()) }

// MarshalText returns asterisks, so that printed configurations hide the secret.
func (s Secret) MarshalText() ([]byte, error) { return []byte(s.String()), nil }
