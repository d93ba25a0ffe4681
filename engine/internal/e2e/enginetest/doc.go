// Package enginetest tests tempod as users run it: real processes on loopback, real senders, kill -9, full disks, damaged files.
//
// It contains tests only. node_test.go runs one process, cluster_test.go several; traffic_test.go sends spans and records what was
// acknowledged; api_test.go queries, and compares every field with what was sent.
// The files fixture_*test.go record and read the stored data of every release.
//
// RINGCTL_TEST_TEMPOD names a tempod binary to test instead of building one, RINGCTL_TEST_TELEMETRYGEN a telemetrygen to send
// with. With -short nothing runs, and the longest scenarios need RINGCTL_TEST_LONG.
package enginetest
