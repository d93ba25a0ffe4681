apiVersion: v2
name: ringctl
description: Refuses evictions that would break a ring of tempod, Tempo, Mimir, Loki, Pyroscope or Cortex
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.30.0-0"
home: https://github.com/ringctl/ringctl
sources: [https://github.com/ringctl/ringctl]
