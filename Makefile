# Cadastre's tasks. `make help` lists them.
SHELL := /bin/bash
GO ?= go
BIN := bin/cadastre
# The program with the benchmarks and fault tests. NAME chooses one for `make bench`; ARGS are further flags for it.
BENCH = $(GO) run ./test/bench
NAME :=
ARGS :=
DEMO_DIR ?= dev-data
# Where and how many domains `make fill` makes.
FILL_DIR ?= fill-data
FILL_DOMAINS ?= 1000000

# The newest Go with which the tests have passed. A library of Pebble does not compile with a Go that it does not know, so a
# newer release is replaced by this one, which the go command downloads. GOTOOLCHAIN in the environment overrides that.
TESTED_GO := go1.27.3
# go-minor turns a version such as go1.27.3 or go1.28rc1 into the number of its release, 27 or 28.
go-minor = $(shell sed -n 's/^[^0-9]*1\.\([0-9]*\).*/\1/p' <<<'$(1)')
INSTALLED_GO := $(shell GOTOOLCHAIN=local $(GO) env GOVERSION 2>/dev/null)
ifeq ($(filter-out auto,$(GOTOOLCHAIN)),)
ifneq ($(shell [ 0$(call go-minor,$(INSTALLED_GO)) -gt $(call go-minor,$(TESTED_GO)) ] && echo newer),)
override GOTOOLCHAIN := $(TESTED_GO)
export GOTOOLCHAIN
$(warning Using $(TESTED_GO), because the installed $(INSTALLED_GO) is not tested; GOTOOLCHAIN in the environment overrides this.)
endif
endif

# All targets compile with the same flags, so that they share the build cache, also between clones. The tag leaves out a C library
# of Pebble that the store does not use. Debug information is left out: stack traces and profiles need none, and `go build` adds it.
BUILD_FLAGS := -trimpath -tags=pebblegozstd -gcflags=all=-dwarf=false -ldflags=-w
export GOFLAGS := $(BUILD_FLAGS) $(filter-out $(BUILD_FLAGS),$(shell $(GO) env GOFLAGS 2>/dev/null))
# With fewer garbage collections the compiler is faster, and takes up to 1 GB.
COMPILE := GOGC=400 $(GO)

.DEFAULT_GOAL := help
include deploy/package/package.mk test/checks.mk

# What `make help` shows, in this order.
COMMON_TARGETS := build run demo test list-stories test-stories lint check check-all generate bench install package help-all

# list-targets prints the targets that match the pattern $(1), each with the comment in its line.
list-targets = grep -hE "^($(1)):.*\#\# " $(MAKEFILE_LIST) | awk -F':.*\#\# ' '{printf "  %-15s %s\n", $$1, $$2}'

.PHONY: help
help: ## List the common targets.
	@for target in $(COMMON_TARGETS); do $(call list-targets,$$target); done

.PHONY: help-all
help-all: ## List all targets: also long tests, fault tests and the steps of a release.
	@$(call list-targets,[a-z0-9-]+) | grep -v '^  bench-' | sort

.PHONY: build
build: ## Build the program into bin/.
	$(COMPILE) build -o $(BIN) ./cmd/cadastre

.PHONY: run
run: build ## Start a three-node cluster, leave it running and print what to try.
	$(BIN) dev --dir $(DEMO_DIR)

.PHONY: demo
demo: build ## Tell the main story on three real nodes, with measured times.
	$(BIN) demo

GOVULNCHECK_VERSION := 1.11.0
# The database of vulnerabilities. A copy on this machine is file:///PATH.
VULN_DB ?= https://vuln.go.dev

.PHONY: vuln
vuln: ## Look for known vulnerabilities. It fails if the database cannot be reached.
	$(COMPILE) run golang.org/x/vuln/cmd/govulncheck@v$(GOVULNCHECK_VERSION) -db $(VULN_DB) ./...

# The generators. protoc is Debian's, and protoc-gen-go has the version of its library in go.mod.
PROTOC_VERSION := 3.21.12
PROTOC_GEN_GRPC_VERSION := 1.6.2
GENERATORS := bin/generators

.PHONY: generators
generators:
	@[ "$$(protoc --version)" = "libprotoc $(PROTOC_VERSION)" ] || { echo "install protoc $(PROTOC_VERSION) (Debian: protobuf-compiler)" >&2; exit 1; }
	@$(COMPILE) build -o $(GENERATORS)/ google.golang.org/protobuf/cmd/protoc-gen-go
	@[ "$$($(GENERATORS)/protoc-gen-go-grpc --version 2>/dev/null)" = "protoc-gen-go-grpc $(PROTOC_GEN_GRPC_VERSION)" ] || \
	  GOBIN="$(CURDIR)/$(GENERATORS)" $(COMPILE) install google.golang.org/grpc/cmd/protoc-gen-go-grpc@v$(PROTOC_GEN_GRPC_VERSION)

# generate-into writes the protobuf code below the directory $(1).
generate-into = protoc -I . --plugin=$(GENERATORS)/protoc-gen-go --plugin=$(GENERATORS)/protoc-gen-go-grpc \
  --go_out=paths=source_relative:$(1) --go-grpc_out=paths=source_relative:$(1) fsm/fsmpb/command.proto cluster/clusterpb/cluster.proto

.PHONY: generate
generate: generators ## Make the protobuf code anew (Debian: protobuf-compiler).
	$(call generate-into,.)

.PHONY: reference
reference: ## Write the generated pages of docs/reference and the rules for Prometheus anew.
	$(GO) test ./node ./cluster/health ./registry/policy/document ./test/reference ./cmd/cadastre/rootcmd -run 'Reference$$' -count 1 -rewrite

.PHONY: console-files
console-files: ## Copy the console's fonts and axe-core anew (needs npm), and check their sums.
	@set -e; dir=$$(mktemp -d); trap 'rm -r $$dir' EXIT; \
	copy() { tar xzf $$dir/$$(npm pack --silent --pack-destination $$dir $$1) -C $$dir; cp $$dir/package/$$2 $$3; }; \
	copy @fontsource-variable/ibm-plex-sans@5.3.1 files/ibm-plex-sans-latin-wght-normal.woff2 internal/webstyle/plex-sans.woff2; \
	copy @fontsource/ibm-plex-mono@5.3.2 files/ibm-plex-mono-latin-400-normal.woff2 internal/webstyle/plex-mono.woff2; \
	copy axe-core@4.14.1 axe.min.js console/testdata/axe-core/
	sha256sum -c console/testdata/copied.sha256

.PHONY: freeze-level
freeze-level: ## At a release: keep the log's language as that of its feature level, LEVEL.
	@test -n "$(LEVEL)" || { echo "say which: make freeze-level LEVEL=5"; exit 2; }
	protoc -I . --descriptor_set_out=fsm/levels/level$(LEVEL).binpb fsm/fsmpb/command.proto

# The packages whose tests write the kept logs. One test of the site is added, since no other has a customer cancel an order.
RECORDED_TESTS = ./fsm ./fsm/model ./fsm/house ./fsm/billing ./query/invoice ./admin/bankfile ./escrow/migration

.PHONY: upgrade-data
upgrade-data: ## Keep data of release RELEASE, which the present sources must be: folders, backups, a recovery file, answers, and the logs of the tests; as root.
	@test -n "$(RELEASE)" || { echo "say which: make upgrade-data RELEASE=COMMIT [PROGRAM=/path/to/its/cadastre]"; exit 2; }
	CADASTRE_UPGRADE_DATA=$(CURDIR)/testdata/upgrade/$(RELEASE) CADASTRE_TEST_PROCESSES=1 CADASTRE_TEST_BINARY=$(PROGRAM) $(GO) test ./test/e2e -run '^TestMakeUpgrade' -count 1 -v -timeout $(TEST_TIMEOUT)
	@if [ -z "$(PROGRAM)" ]; then set -e; rm -f testdata/upgrade/$(RELEASE)/*.jsonl.gz; \
	  logs=$$(mktemp -d); trap 'rm -r $$logs' EXIT; mkdir $$logs/log $$logs/simulation $$logs/site; \
	  CADASTRE_KEEP_LOG=$$logs/log $(GO) test $(RECORDED_TESTS) -skip '^Test(KeptLogs$$|Make|StoryBooksOfReleases|StoryUBL|StoryFollowSixtyDays|Migration|TaxOfSales)' -count 1 -timeout $(TEST_TIMEOUT); \
	  CADASTRE_KEEP_LOG=$$logs/simulation $(GO) test ./fsm/simulation -run '^TestSimulation$$' -count 1; \
	  CADASTRE_KEEP_LOG=$$logs/site $(GO) test ./console/portal -run '^TestOnlyItsCustomerCancelsAnOrder$$' -count 1; \
	  for name in log simulation site; do \
	    CADASTRE_KEEP_LOG=$$logs/$$name CADASTRE_PACK_LOG=$(CURDIR)/testdata/upgrade/$(RELEASE)/$$name $(GO) test ./fsm -run '^TestMakeKeptLog$$' -count 1 -timeout $(TEST_TIMEOUT); \
	  done; fi

.PHONY: keep-released
keep-released: build ## At a release: add what the program offers (verbs, keys, metrics, output, API, templates) to the lists of what stays.
	CADASTRE_KEEP_RELEASED=$(CURDIR)/$(BIN) $(GO) test ./test/e2e ./node ./outbox/mail ./query/texts -run '^Test(Story)?Released' -count 1

# How many delegations `make bench NAME=import` imports.
IMPORT_DELEGATIONS ?= 1000000

.PHONY: bench-import
bench-import: ## Import a zone of IMPORT_DELEGATIONS delegations into a fresh cluster and report the rate.
	CADASTRE_BENCH_IMPORT=$(IMPORT_DELEGATIONS) $(GO) test ./test/e2e -run '^TestStoryImportZone$$' -count 1 -v -timeout 120m

.PHONY: bench
bench: ## Run the Go benchmarks, or with NAME=x one large benchmark; NAME=help lists those.
ifeq ($(NAME),)
	$(GO) test -run '^$$' -bench . -benchmem ./...
else
	@$(MAKE) --no-print-directory bench-$(NAME)
endif

.PHONY: bench-help
bench-help:
	@echo 'make bench NAME=... [ARGS="flags"]'
	@$(call list-targets,bench-[a-z-]+) | sed 's/bench-//' | sort

bench-%:
	@echo "there is no benchmark $*: make bench NAME=help lists them" >&2; exit 2

# How many domains `make bench NAME=rdds` makes, and for how many seconds it asks for each figure.
RDDS_DOMAINS ?= 1000000
RDDS_SECONDS ?= 10

.PHONY: bench-rdds
bench-rdds: ## Measure RDAP and WHOIS on one core, beside nginx with a file of the same size (Debian: nginx-light).
	CADASTRE_BENCH_RDDS=$(RDDS_DOMAINS) CADASTRE_BENCH_SECONDS=$(RDDS_SECONDS) $(GO) test ./rdap -run '^TestBenchRDDS$$' -count 1 -v -timeout 60m

.PHONY: bench-publish
bench-publish: build ## Measure create acknowledged -> referral served by all nodes, over 500 creates.
	$(BENCH) publish -bin $(BIN) $(ARGS)
	$(BENCH) publish -bin $(BIN) -rate 200 -n 6000 $(ARGS)

.PHONY: bench-race
bench-race: build ## Ten registrars race for 1000 names that become free at one instant, beside one that does its usual work.
	$(BENCH) race -bin $(BIN) $(ARGS)

.PHONY: bench-crowd
bench-crowd: build ## Fill every public port ten times over, and measure the waits of newcomers and the memory (Linux).
	$(BENCH) crowd -bin $(BIN) $(ARGS)

.PHONY: bench-scale
bench-scale: build ## One node at several sizes: times, memory, disk, rates, backups, DNS; then growth over ten years. It needs ARGS="-dir DIR", and keeps the data there.
	$(BENCH) scale -bin $(BIN) $(ARGS)
	$(GO) test ./test/growth -run 'TestStoryTenYears|JobsBesideOthers' -count 1 -v -timeout 60m -names 2000

.PHONY: bench-week
bench-week: build ## A week with a rollover, with a replica and NSD behind 10 Mbit/s (Debian: nsd); hours, needs root on Linux.
	$(BENCH) week -bin $(BIN) $(ARGS)

.PHONY: bench-closing
bench-closing: build ## Time to close a month of a million ledger rows on three nodes, and the latency of creates meanwhile.
	CADASTRE_BENCH_CLOSING='-bin $(CURDIR)/$(BIN) $(ARGS)' $(GO) test ./test/bench/bulk -run '^TestBenchClosing$$' -count 1 -v -timeout 30m

.PHONY: bench-failover
bench-failover: build ## Kill the leader under load ten times and measure the time to the next create.
	$(BENCH) failover -bin $(BIN) $(ARGS)

.PHONY: bench-planet
bench-planet: build ## Distant nodes beside etcd (Debian: etcd-server), then both on one machine; ten minutes, needs root on Linux.
	$(BENCH) planet -bin $(BIN) $(ARGS)

.PHONY: bench-signer
bench-signer: build ## Measure the import of a zone file until it is served, beside Knot's signer (Debian: knot-dnssecutils).
	$(BENCH) signer -bin $(BIN) $(ARGS)

.PHONY: bench-dns
bench-dns: build ## DNS answers of a node beside NSD, Knot and an echo (Debian: nsd, knot, dnsperf), with rate limits; a minute.
	$(BENCH) dns -bin $(BIN) $(ARGS)

.PHONY: bench-guard
bench-guard: build ## Creates, checks, import and DNS beside the last release (Debian: dnsperf); two minutes after the builds.
	$(BENCH) guard -bin $(BIN) $(ARGS)

.PHONY: bench-epp
bench-epp: build ## Throughput and latency of EPP beside etcd and PostgreSQL (Debian: etcd-server, postgresql) on the same machine.
	$(BENCH) epp -bin $(BIN) -postgres "$(lastword $(wildcard /usr/lib/postgresql/*/bin))" $(ARGS)

.PHONY: fill
fill: build ## Make a stopped dev cluster of FILL_DOMAINS domains in FILL_DIR, for measurements.
	$(BENCH) fill -bin $(BIN) -dir $(FILL_DIR) -domains $(FILL_DOMAINS) $(ARGS)

.PHONY: bench-sweep
bench-sweep: build ## Every page, route and reading command on a registry that is a year old, at 10 000 and 100 000 names; on Linux.
	$(BENCH) sweep -bin $(BIN) $(ARGS)

.PHONY: bench-join
bench-join: build ## Measure the join of a node at a million domains while registrars write.
	$(BENCH) join -bin $(BIN) $(ARGS)
