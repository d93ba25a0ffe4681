// Package tempopb contains the messages of Tempo's query API, generated from tempo.proto.
package tempopb
