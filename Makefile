# `make` lists the targets.
SHELL := /bin/bash
GO    ?= go
BIN   := bin
T     ?= 30s
SPANS ?= 2000000
# Timeout for the tests of one package.
TIMEOUT ?= 20m
# Tag and architecture of `make image`.
VERSION ?= $(shell sed -n 's/^appVersion: //p' deploy/helm/tempod/Chart.yaml)
ARCH    ?= $(shell $(GO) env GOARCH)
# Cached findings name the files of the checkout that was linted, so a shared cache defeats the exclusions by path.
export GOLANGCI_LINT_CACHE ?= $(CURDIR)/build/lint-cache

.DEFAULT_GOAL := help
.PHONY: help reference freeze image generated pictures terminal-test build demo test check race bench bench-go lint layers fuzz release-check clean

help: ## list the targets
	@grep -hE '^[a-z-]+:.*##' $(MAKEFILE_LIST) | awk -F ':.*## ' '{printf "  make %-14s %s\n", $$1, $$2}'

build: ## build bin/ringctl and bin/tempod
	$(GO) build -trimpath -o $(BIN)/ ./cmd/ringctl ./cmd/tempod

image: ## build the image of chart, Compose and Nomad as build/tempod-image.tar, for docker load
	CGO_ENABLED=0 GOOS=linux GOARCH=$(ARCH) $(GO) build -trimpath -ldflags '-s -w' -o build/linux/ ./cmd/tempod
	$(GO) run -C deploy/image . -archive ../../build/tempod-image.tar -name tempod -version $(VERSION) -arch $(ARCH) ../../build/linux/tempod

demo: build ## start a local cluster with traffic and open the dashboard
	$(BIN)/ringctl demo

test: ## run all tests that need only Go
	$(GO) test $(TESTFLAGS) -timeout $(TIMEOUT) ./...

race: ## run all tests with the race detector
	$(GO) test -race -timeout $(TIMEOUT) ./...

reference: ## regenerate docs/reference from the code
	$(GO) test -vet=off ./engine/internal/process/config ./engine/internal/process/tempoconfig ./engine/internal/process/assembly -run '^TestReference' -rewrite

freeze: ## before a release: add all current flags, keys, routes and metrics to those that must stay
	RINGCTL_FREEZE=1 $(GO) test -count=1 -run '^TestRe(leased|ference)' ./cmd/... ./engine/internal/... ./deploy/helm

layers: ## check imports between packages
	$(GO) test -run TestLayers ./engine

lint: ## run golangci-lint and check the wording of comments, messages and docs
	golangci-lint run ./...
	$(GO) test -run TestLanguage ./docs

check: lint layers race ## run everything a change must pass

bench: build ## measure ingest and queries end to end with SPANS spans (default 2 million; 2 minutes, 2 GB of disk)
	$(GO) run ./bench/e2e -tempod $(BIN)/tempod -spans $(SPANS)

bench-go: ## run the benchmarks of all packages once
	$(GO) test -run '^$$' -bench . -benchtime 200ms ./...

fuzz: ## run every fuzz target for T (default 30s) each
	@set -e; for pkg in $$($(GO) list ./...); do \
	  for f in $$($(GO) test -list '^Fuzz' $$pkg | grep '^Fuzz' || true); do \
	    echo "$$pkg $$f"; $(GO) test -run '^$$' -fuzz "^$$f$$" -fuzztime $(T) -fuzzminimizetime 1x $$pkg; done; done

generated: build ## write man pages, completions, third-party notices and the image builder to build/generated
	mkdir -p build/generated/man build/generated/completions
	$(BIN)/ringctl man --dir build/generated/man
	$(BIN)/ringctl completion bash > build/generated/completions/ringctl.bash
	$(BIN)/ringctl completion zsh > build/generated/completions/_ringctl
	$(BIN)/ringctl completion fish > build/generated/completions/ringctl.fish
	$(GO) build -C deploy/image -o ../../build/generated/image .
	$(GO) run -C deploy/notices . ../.. ./cmd/... > build/generated/THIRD_PARTY_NOTICES

pictures: build ## regenerate docs/pictures from a real demo in a real terminal (needs tmux)
	$(GO) run ./tui/pictures $(BIN) docs/pictures

terminal-test: ## drive the demo through a real terminal (needs tmux)
	RINGCTL_TEST_TMUX=1 $(GO) test -v -run 'InTerminal|ClosedTerminal' ./cmd/ringctl

release-check: ## check goreleaser.yaml and build a snapshot of every platform
	goreleaser check
	goreleaser release --snapshot --clean --skip=publish,sign

clean: ## remove build output
	rm -rf $(BIN) build dist
