server:
  http_listen_address: 0.0.0.0
  http_allowed_hosts: [tempod] # besides localhost; other names could be those of web pages in your browser

distributor:
  receivers:
    otlp:
      protocols:
        grpc: {endpoint: "0.0.0.0:4317"}
        http: {endpoint: "0.0.0.0:4318"}

# Traces are deleted after 14 days, unless you set another retention. This file sets none, so that a fresh copy of it
# cannot shorten yours.
# backend_worker:
#   compaction:
#     block_retention: 2160h
