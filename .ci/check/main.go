// Command check runs the checks of CI that need more than a shell:
//
//	check api OLD NEW PACKAGE…     these packages of the module in NEW keep the exported names that they have in OLD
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
			return checkAPI(args[1], args[2], args[3:])
		case "lines":
			return checkLines(args[1], args[2])
		case "platforms":
			return checkPlatforms(args[1], args[2:])
		case "skips":
			return checkSkips(args[1], args[2:])
		}
	}
	return errors.New(
		"usage: check api OLD NEW PACKAGE… | lines DIR COMMIT | platforms DIR OS/ARCH… | skips ALLOWED LOG…")
}
