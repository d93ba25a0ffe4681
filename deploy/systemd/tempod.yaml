# Configuration of tempod. The keys are those of Grafana Tempo; `tempod --config.verify` prints all of them.
# Variables such as ${BUCKET} are taken from /etc/default/tempod.

server:
  http_listen_port: 3200 # API and metrics
  # http_listen_address: 0.0.0.0 # lets other machines read all traces, unless you require tokens; see SECURITY.md

distributor:
  receivers:
    otlp:
      protocols:
        grpc: {endpoint: "localhost:4317"} # "0.0.0.0:4317" accepts spans from other machines
        http: {endpoint: "localhost:4318"}

# Traces are deleted after 14 days, unless you set another retention. This file sets none, so that a reinstalled copy
# of it cannot shorten yours.
# backend_worker:
#   compaction:
#     block_retention: 2160h
