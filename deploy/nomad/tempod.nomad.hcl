# tempod as one process that keeps its data in a host volume. See README.md.
job "tempod" {
  datacenters = ["*"]

  group "tempod" {
    network {
      port "http" {
        static = 3200
      }
      port "otlp_grpc" {
        static = 4317
      }
      port "otlp_http" {
        static = 4318
      }
    }

    volume "data" {
      type   = "host"
      source = "tempod"
    }

    # The new process needs the files of the old one.
    update {
      max_parallel      = 1
      health_check      = "checks"
      healthy_deadline  = "10m"
      progress_deadline = "15m" # Nomad requires it to be the longer one
    }

    task "tempod" {
      driver       = "docker"
      kill_timeout = "60s"

      config {
        image = "ghcr.io/ringctl/tempod:0.9.0" # Nomad would always pull the tag latest
        ports = ["http", "otlp_grpc", "otlp_http"]
        args  = ["--config.file=/local/tempod.yaml", "--data.dir=/data", "--listen.address=0.0.0.0"]
      }

      volume_mount {
        volume      = "data"
        destination = "/data"
      }

      template {
        destination = "local/tempod.yaml"
        data        = <<-EOF
          distributor:
            receivers:
              otlp:
                protocols:
                  grpc: {endpoint: "0.0.0.0:4317"}
                  http: {endpoint: "0.0.0.0:4318"}
          # Traces are deleted after 14 days, unless you set another retention. This job sets none, so that a fresh
          # copy of it cannot shorten yours.
          # backend_worker:
          #   compaction:
          #     block_retention: 2160h
        EOF
      }

      resources {
        cpu    = 1000
        memory = 1024
      }

      service {
        name     = "tempod"
        port     = "http"
        provider = "nomad"

        check {
          type     = "http"
          path     = "/ready"
          interval = "5s"
          timeout  = "2s"
        }
      }
    }
  }
}
