// Package peerpb contains the messages between tempod nodes, generated from the .proto files beside it.
package peerpb

//go:generate protoc --go_out=. --go_opt=paths=source_relative --go-grpc_out=. --go-grpc_opt=paths=source_relative peer.proto replica.proto inventory.proto
