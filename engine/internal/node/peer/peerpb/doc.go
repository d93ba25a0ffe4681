// Package peerpb contains the messages between tempod nodes, generated from the .proto files beside it.
package peerpb

//go:generate sh -c "protoc --go_out=paths=source_relative:. --go-grpc_out=paths=source_relative:. *.proto"
