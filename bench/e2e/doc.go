// Command e2e measures tempod from the outside: the CPU time from the socket to merged blocks, whether every trace is
// found, the size of blocks, and the duration of queries. It generates its own load (package gen), starts its own
// tempod on free ports, and prints a table.
//
// go run ./bench/e2e -tempod bin/tempod -spans 2000000
//
// The first table has the queries of one investigation in Grafana, each run once in a new process, with the blocks behind an
// S3 server that takes 30 ms to the first byte. The run fails unless a local disk and a cluster give the same results.
//
// With -shapes, it sends other loads instead, such as long text or a thousand tenants, and checks ten queries on object
// storage against what it sent. With -tempo, it measures Grafana Tempo in the same way.
//
// With -victoria, one tempod and one VictoriaTraces get the same spans and queries in turn, each with a local disk. The
// run fails unless the results of tempod are right.
//
// With -busy, spans arrive at a steady rate while a dashboard about the last 15 minutes refreshes, on one process or on
// a cluster with default settings. The run fails unless every query is complete and the final count is exact.
//
// With -growth, clusters of several sizes get the same small load. The traffic is all that crosses the loopback device,
// so run it on a quiet machine or in a network namespace. The run fails unless the final count is exact.
//
// With -traffic, two equal clusters get spans at -rate, and a search and a count every second. One compresses its
// calls, and the other does not. The kernel counts the bytes of the calls. The run fails unless the final counts are
// exact, and tempod's metric of the bytes between zones is within a tenth of the kernel's count. It also takes -shapes.
// With -together, both clusters run at the same time, so that their CPU times and durations can be compared.
//
// With -restart, clusters get spans at -rate, and a search and a count every second. Three replicas restart in turn,
// and then a whole zone. Each step lasts until ten queries of each kind in a row are complete and quick. The run fails
// if a count is wrong, or if a step does not end within ten minutes. With -overload, a last step raises the spans and
// the queries for a minute.
//
// With -merges, three ingesters store -spans in one hour of one tenant. A worker with one core and a worker with
// two cores then each merge a copy of these blocks. The run fails unless a count of the result is exact.
//
// With -hours, three replicas store a load of that many hours, and new processes draw charts of it with and without
// summaries. The run fails unless both agree, and each step counts the spans that were sent.
//
// With -interfaces, the receivers, the APIs, the web UI, ringctl, backups and restores are timed through a proxy that
// adds a round trip of 1 or 150 ms. One tempod has -spans, and another a hundredth of them. The run fails unless each
// operation succeeds with the expected results. ringctl must be in the folder of tempod, and its dashboard needs tmux.
//
// With -kafka, spans take the Kafka write path through a broker, whose CPU time does not count. With -split, each
// component runs in a process of its own.
//
// To compare machines, CPU time is given in yardsticks: one is the CPU time that the official protobuf library needs to
// decode the same spans once. Reads /proc.
package main
