// Package redactionpb contains Tempo's redaction call, generated from redaction.proto.
package redactionpb

//go:generate protoc --go_out=. --go_opt=paths=source_relative --go-grpc_out=. --go-grpc_opt=paths=source_relative redaction.proto
