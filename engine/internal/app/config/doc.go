// Package config holds the settings of tempod: their types, defaults and validation, and the table of rings.
// Start with [Default], apply a file with [ReadFile], then call [Config.Validate].
package config
