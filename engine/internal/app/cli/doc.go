// Package cli is the command line of tempod: flags, variables, subcommands, logging and exit codes.
package cli
