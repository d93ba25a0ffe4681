// Package tempoconfig translates a configuration file of Grafana Tempo into one of tempod.
// It works on YAML trees, so that lines and comments survive. Start with [Adapt].
package tempoconfig
