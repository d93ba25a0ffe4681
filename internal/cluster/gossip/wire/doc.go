// Package wire encodes and decodes the messages of a gossip cluster: the frames of the TCP transport, memberlist's
// messages with their labels, checksums and compression, and dskit's key-value pairs inside them.
//
// All functions are pure and take limits: a length in a message allocates no memory before the data arrives. Start
// with [Pair] and [DecodeState] for values, [Envelope] for received messages, and [Outgoing] for sent ones.
package wire
