apiVersion: v2
name: tempod
description: Distributed trace engine, compatible with Grafana Tempo
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.25.0-0"
home: https://github.com/ringctl/ringctl
sources: [https://github.com/ringctl/ringctl]
keywords: [tracing, opentelemetry, tempo, traceql]
