package cli

import (
	"errors"
	"time"

	"github.com/spf13/pflag"

	"github.com/ringctl/ringctl/internal/support/humanize"
)

// DurationValue sets d to a default, and returns the value of a flag that changes it. It replaces the durations of
// pflag, which know no days, weeks or years.
func DurationValue(d *time.Duration, byDefault time.Duration) pflag.Value {
	*d = byDefault
	return (*duration)(d)
}

type duration time.Duration

// Type implements pflag.Value.
func (*duration) Type() string { return "duration" }

// String implements pflag.Value.
func (d *duration) String() string {
	if *d == 0 {
		return "0" // the help leaves out this default, but would show "0s"
	}
	return time.Duration(*d).String()
}

// Set implements pflag.Value.
func (d *duration) Set(text string) error {
	parsed, err := humanize.ParseDuration(text)
	if err != nil {
		return err
	}
	if parsed < 0 {
		return errors.New("it is negative")
	}
	*d = duration(parsed)
	return nil
}

// ParseTime reads the time or the age in a flag; the zero time is returned for "".
func ParseTime(flag, text string, now time.Time) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}
	t, err := humanize.ParseTime(text, now)
	if err != nil {
		return t, UsageError("invalid --%s %q: %w", flag, text, err)
	}
	return t, nil
}
