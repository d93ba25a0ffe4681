package robustness

import (
	"fmt"
	"os"
	"regexp"
	"runtime"
	"strings"
	"sync/atomic"
	"time"
)

// ticks grows while virtual time passes.
var ticks atomic.Int64

// watchForFreezes ends the test binary if virtual time has stopped for good, and says why.
//
// Virtual time passes only while every goroutine waits for a channel or a timer. So it stops if one goroutine waits for
// a sync.Mutex, whose holder waits for the network or the bucket. Such a mutex must be a slowlock.Mutex.
func watchForFreezes(h history) (stop func()) {
	stopped := make(chan struct{})
	go func() {
		var before string
		for seen := int64(-1); ; seen = ticks.Load() {
			select {
			case <-stopped:
				return
			case <-time.After(2 * time.Second):
			}
			var stuck string
			if seen == ticks.Load() {
				stuck = stuckGoroutines()
			}
			if stuck != "" && stuck == before {
				fmt.Printf("\nvirtual time stands still because of these goroutines:\n\n%s\nthe history:\n%s", stuck, h)
				os.Exit(1)
			}
			before = stuck
		}
	}()
	return func() { close(stopped) }
}

var (
	inVirtualTime = regexp.MustCompile(`^goroutine .*synctest bubble`)
	waitsDurably  = regexp.MustCompile(`^goroutine .*\(durable\)`)
	isStuck       = regexp.MustCompile(`^goroutine \d+ \[(sync\.|IO wait|select|chan )`)
)

// stuckGoroutines returns the stacks of the goroutines that hold up virtual time. It returns "" if one of them runs.
func stuckGoroutines() (stacks string) {
	all := make([]byte, 64<<20)
	for stack := range strings.SplitSeq(string(all[:runtime.Stack(all, true)]), "\n\n") {
		switch {
		case !inVirtualTime.MatchString(stack) || waitsDurably.MatchString(stack):
		case isStuck.MatchString(stack):
			stacks += stack + "\n\n"
		default:
			return ""
		}
	}
	return stacks
}
