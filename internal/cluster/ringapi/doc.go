// Package ringapi defines the ring API: its paths under /api/ring/v1, requests, responses and error codes.
// The server (engine/internal/admin/ringadmin) and the clients share it.
//
// Start with the responses [Ring] and [PartitionRing], and the requests [ForgetRequest] and
// [PartitionRequest]. Each request has a Validate method. Each refusal is an [Error], whose [Code]
// determines the HTTP status, the gRPC status and the exit code.
//
// [RingPage] and [PartitionPage] are the JSON of the ring pages of Tempo, Mimir, Loki and Pyroscope, with a
// few additional fields.
//
// The package is pure: it does no I/O, and time is a parameter.
package ringapi
