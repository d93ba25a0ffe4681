# `make` lists the targets.
SHELL := /bin/bash
GO    ?= go
BIN   := bin
T     ?= 30s
SPANS ?= 2000000
# Clusters whose cost `make bench` compares; see `go run ./bench/e2e -help`.
GROWTH ?= 6,24,48
PACKAGES ?= ./...
# Timeout for the tests of one package.
TIMEOUT ?= 20m
# Packages, and tests of one package, that `make test` runs at once.
JOBS ?= $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) + 2)))
# `make lint` checks the shape of the lines that this commit does not have.
LINES_SINCE := 3ad088d8
# Tag and architecture of `make image`.
VERSION ?= $(shell sed -n 's/^appVersion: //p' deploy/helm/tempod/Chart.yaml)
ARCH    ?= $(shell $(GO) env GOARCH)
# Cached findings name the files of the checkout that was linted, so a shared cache defeats the exclusions by path.
export GOLANGCI_LINT_CACHE ?= $(CURDIR)/build/lint-cache

# All targets use the same flags, so that each package is compiled once. go vet is off because the linter runs it, and
# debug information because the linker would drop it.
export CGO_ENABLED ?= 0
override GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath -vet=off -gcflags=all=-dwarf=false
export GOFLAGS
# With a larger heap, the compiler, the linker and the tests spend less time in the GC.
GO_BUILD = GOGC=300 $(GO) build
GO_TEST  = GOGC=300 RINGCTL_TEST_BIN=$(abspath $(BIN)) $(GO) test $(TESTFLAGS) -timeout $(TIMEOUT)

.DEFAULT_GOAL := help
.PHONY: help site reference image image-ringctl generated pictures page-picture terminal-test build demo test test-long check race bench bench-go lint layers vulnerabilities fuzz release-check clean

help: ## list the targets
	@grep -hE '^[a-z-]+:.*##' $(MAKEFILE_LIST) | awk -F ':.*## ' '{printf "  make %-14s %s\n", $$1, $$2}'

build: ## build bin/ringctl and bin/tempod
	$(GO_BUILD) -ldflags=-w -o $(BIN)/ ./cmd/ringctl ./cmd/tempod

image: ## build the image of chart, Compose and Nomad as build/tempod-image.tar, for docker load
	CGO_ENABLED=0 GOOS=linux GOARCH=$(ARCH) $(GO) build -ldflags '-s -w' -o build/linux/ ./cmd/tempod
	$(GO) run -C deploy/image . -archive ../../build/tempod-image.tar -name tempod -version $(VERSION) -arch $(ARCH) ../../build/linux/tempod

image-ringctl: ## build the image of the guard as build/ringctl-image.tar
	CGO_ENABLED=0 GOOS=linux GOARCH=$(ARCH) $(GO) build -ldflags '-s -w' -o build/linux/ ./cmd/ringctl
	$(GO) run -C deploy/image . -archive ../../build/ringctl-image.tar -name ringctl -version $(VERSION) -arch $(ARCH) ../../build/linux/ringctl

demo: build ## start a local cluster with traffic and open the dashboard
	$(BIN)/ringctl demo

# These packages test no single component, but whole clusters, the charts and the benchmarks. Compiling, linking and
# running them takes a fifth of the time, so only test-long does.
ONLY_LONG := /ringctl/(bench|deploy|engine/internal/(e2e|bench))/

# Many tests wait for processes, so more of them run at once than there are processors.
test: build ## test every component and one real cluster, with few seeds and without long scenarios; needs only Go
	$(GO_TEST) -p $(JOBS) -parallel $(JOBS) $$($(GO) list ./... | grep -vE '$(ONLY_LONG)')

test-long: build ## run the tests of PACKAGES (default: all) in full
	RINGCTL_TEST_LONG=1 $(GO_TEST) -p $$(($(JOBS) - 1)) $(PACKAGES)

race: ## run all tests with the race detector
	CGO_ENABLED=1 $(GO) test -race -timeout $(TIMEOUT) ./...

# The chart's list of keys is derived from the pages, so it comes last.
reference: ## regenerate docs/reference from the code
	RINGCTL_TEST_LONG=1 $(GO) test ./engine/internal/app/{config,tempoconfig,assembly} -run '^TestReference' -skip ChartKeys -rewrite
	RINGCTL_TEST_LONG=1 $(GO) test ./engine/internal/app/config -run '^TestReferenceOfChartKeys' -rewrite

site: build ## build the manual as a site with search in build/site (needs Python); a broken link is an error
	test -x build/python/bin/pip || python3 -m venv --clear build/python
	build/python/bin/pip install -q --disable-pip-version-check --no-compile -r docs/site/requirements.txt
	RINGCTL_TEST_BIN=$(abspath $(BIN)) build/python/bin/python docs/site/collect.py
	build/python/bin/zensical build --clean --strict --config-file build/mkdocs.yml

layers: ## check imports between packages
	$(GO) test -run TestLayers ./internal/testing/layers

lint: ## run golangci-lint, and check new lines and the wording of comments, messages and docs
	golangci-lint run ./...
	$(GO) run -C .ci/check . lines $(CURDIR) $(LINES_SINCE)
	RINGCTL_TEST_LONG=1 $(GO) test -run TestLanguage ./docs

vulnerabilities: ## look for known vulnerabilities in the code that the programs call, also in Go's library
	$(GO) run golang.org/x/vuln/cmd/govulncheck@v1.11.0 ./cmd/...

check: lint layers race ## run everything a change must pass

bench: build ## measure ingest and queries end to end with SPANS spans (default 2 million; 4 minutes, 2 GB of disk), a busy dashboard, and growing rings; SHAPES=all for other loads
	$(GO) run ./bench/e2e -tempod $(BIN)/tempod -spans $(SPANS) $(if $(SHAPES),-shapes '$(SHAPES)' -tempo '$(TEMPO)')
	$(if $(SHAPES),,$(GO) run ./bench/e2e -tempod $(BIN)/tempod -busy one,three -together -duration 90s -tempo '$(TEMPO)')
	$(if $(SHAPES),,$(GO) run ./bench/e2e -tempod $(BIN)/tempod -spans $(SPANS) -hours 24 -tempo '$(TEMPO)')
	$(if $(SHAPES),,$(GO) run ./bench/e2e -tempod $(BIN)/tempod -growth '$(GROWTH)' -tempo2 '$(TEMPO2)')
	$(if $(SHAPES),,$(GO) run ./bench/e2e -tempod $(BIN)/tempod -restart 6 -phase 2m)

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

page-picture: ## regenerate docs/pictures/page.png; all views are in build/page (needs Chromium and npm)
	.ci/tools readers
	mkdir -p build/page
	RINGCTL_TEST_BROWSER=$${CI_TOOLS:-$$HOME/.cache/ringctl-ci}/readers RINGCTL_TEST_PICTURES=$(CURDIR)/build/page \
		$(GO) test -count=1 -run InABrowser ./engine/internal/admin/explorepage
	cp build/page/services-light-1280.png docs/pictures/page.png

terminal-test: ## drive the demo through a real terminal (needs tmux)
	RINGCTL_TEST_TMUX=1 $(GO) test -v -run 'InTerminal|ClosedTerminal' ./cmd/ringctl

release-check: ## check goreleaser.yaml and build a snapshot of every platform
	goreleaser check
	goreleaser release --snapshot --clean --skip=publish,sign

clean: ## remove build output
	rm -rf $(BIN) build dist
