// Command check runs the checks of CI that need more than a shell:
//
//	check api OLD NEW              the module in NEW keeps the exported Go API of the one in OLD
//	check exports OLD NEW          other packages need the exported names that NEW has added to OLD
//	check lines DIR COMMIT         the Go lines in DIR that COMMIT does not have are short and do one thing
//	check platforms DIR OS/ARCH…   the programs in DIR/cmd type-check for these platforms
//	check skips ALLOWED LOG…       each test that a log of go test -v skips has run in another
package main

import (
	"errors"
	"fmt"
	"os"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) >= 3 {
		switch args[0] {
		case "api":
			return checkAPI(args[1], args[2])
		case "exports":
			return checkExports(args[1], args[2])
		case "lines":
			return checkLines(args[1], args[2])
		case "platforms":
			return checkPlatforms(args[1], args[2:])
		case "skips":
			return checkSkips(args[1], args[2:])
		}
	}
	return errors.New("usage: check api|exports OLD NEW | lines DIR COMMIT | platforms DIR OS/ARCH… | skips ALLOWED LOG…")
}
