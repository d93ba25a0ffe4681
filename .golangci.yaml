version: "2"
run:
  allow-serial-runners: true
linters:
  default: standard
  enable:
    - bodyclose
    - contextcheck
    - copyloopvar
    - depguard
    - errorlint
    - exhaustive
    - godot
    - misspell
    - nolintlint
    - unconvert
    - usetesting
  settings:
    depguard:
      rules:
        product:
          files: ["$all", "!**/dskitpeer/*.go"]
          deny:
            - pkg: github.com/grafana/dskit
              desc: rings and gossip are implemented here; only interop/ may import dskit
            - pkg: log$
              desc: use log/slog, passed in
        domain:
          files: ["**/spans/trace/*.go", "**/cluster/ring/*.go", "**/cluster/partition/*.go", "**/spans/traceql/*.go", "!$test"]
          deny:
            - pkg: log/slog
              desc: domain packages are pure; they return values and errors
            - pkg: net/http
              desc: domain packages do no I/O
            - pkg: os
              desc: domain packages do no I/O
    exhaustive:
      default-signifies-exhaustive: true
      # Switches on value kinds, operators, error codes and field numbers list only the special cases.
      # Switches on states (of instances, partitions, rings, dialogs) must be exhaustive.
      ignore-enum-types: '^(google\.golang\.org/.*|regexp/syntax\.Op|github\.com/ringctl/ringctl/(internal/spans/(trace|traceql)|engine/internal/columnar/parquet)\..*|github\.com/ringctl/ringctl/engine/internal/(query/tags\.Type|columnar\.(Type|Scope)).*|github\.com/ringctl/ringctl/client.*\.EventKind|github\.com/ringctl/ringctl/tui\.arguments|github\.com/prometheus/client_model/.*)$'
    staticcheck:
      checks: [all, -QF*, -ST1000, -ST1003, -ST1005, -ST1016, -ST1020, -ST1021, -ST1022]
    nolintlint:
      require-explanation: true
      require-specific: true
    errcheck:
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        # Errors of these calls lose no data: the reads and writes before them are checked.
        - (io.ReadCloser).Close
        - (net.Conn).Close
        - (*net.TCPConn).Close
        - (net.Listener).Close
  exclusions:
    generated: strict
    rules:
      - path: _test\.go
        linters: [contextcheck, exhaustive, bodyclose]
      - path: _test\.go
        linters: [errcheck]
        text: Close` is not checked
      - path: peerpb/
        linters: [godot]
      # Tests compare exact errors, io.ReaderAt requires the bare io.EOF, and "got %v, want" may print nil.
      - path: _test\.go|buckettest/
        linters: [errorlint]
      # memberlist and http.Server require a *log.Logger; examples use log.Fatal.
      - path: internal/cluster/gossip/cluster\.go|client/example_test\.go|internal/cluster/gossip/dialer_test\.go
        linters: [depguard]
        text: import 'log'
      # The transport lives until Shutdown, a sealed block as long as the store, and completions have no command's
      # context: none of them ends with the call that began it.
      - path: internal/cluster/gossip/|client/clienttest/|engine/internal/storage/recent/|cmd/ringctl/(command|internal)/
        linters: [contextcheck]
        text: newTransport|write`|seal`|show`|newStatusCommand
      # These start work that outlives the call, or that a closed socket ends.
      - path: engine/internal/bench/scale/|cmd/ringctl/top\.go|engine/internal/write/receiver/udp\.go
        linters: [contextcheck]
      # The body has been read and closed by rest.Client.Call, or the connection is used for another protocol.
      - path: engine/internal/bucket/(azure|gcs)/|internal/ops/kube/forward\.go
        linters: [bodyclose]
formatters:
  enable: [gofmt]
