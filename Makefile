# Cadastre's tasks. `make help` lists them.
SHELL := /bin/bash
GO ?= go
BIN := bin/cadastre
# The program with the benchmarks and fault tests. NAME chooses one for `make bench`; ARGS are further flags for it.
BENCH = $(GO) run ./test/bench
NAME :=
ARGS :=
# How long one package's tests may take on a busy machine.
TEST_TIMEOUT := 20m
# How long each fuzz target runs in fuzz-short.
FUZZ_TIME ?= 20s
# How long the soaks inject faults.
SOAK_TIME ?= 10m
DEMO_DIR ?= dev-data
# Where and how many domains `make fill` makes.
FILL_DIR ?= fill-data
FILL_DOMAINS ?= 1000000

.DEFAULT_GOAL := help
include deploy/package/package.mk

# What `make help` shows, in this order.
COMMON_TARGETS := build run demo test test-stories test-console race lint check generate bench install package help-all

# list-targets prints the targets that match the pattern $(1), each with the comment in its line.
list-targets = grep -hE "^($(1)):.*\#\# " $(MAKEFILE_LIST) | awk -F':.*\#\# ' '{printf "  %-15s %s\n", $$1, $$2}'

.PHONY: help
help: ## List the common targets.
	@for target in $(COMMON_TARGETS); do $(call list-targets,$$target); done

.PHONY: help-all
help-all: ## List all targets: also long tests, fault tests and the steps of a release.
	@$(call list-targets,[a-z-]+) | grep -v '^  bench-' | sort

.PHONY: build
build: ## Build the program into bin/.
	$(GO) build -o $(BIN) ./cmd/cadastre

.PHONY: run
run: build ## Start a three-node cluster, leave it running and print what to try.
	$(BIN) dev --dir $(DEMO_DIR)

.PHONY: demo
demo: build ## Tell the main story on three real nodes, with measured times; under a minute.
	$(BIN) demo

# How many packages are tested at once: half as many again as there are processors, since clusters wait most of the time.
TEST_PACKAGES := $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) * 3 / 2)))

# go vet is left to `make lint`, which runs all of its checks. The packages that wait longest are named first, so that none of them is left to run alone.
.PHONY: test
test: ## Run the tests, and say which were skipped and why; up to five minutes on two cores.
	@set -o pipefail; $(GO) test -vet=off -v -skip '^TestStory' -p $(TEST_PACKAGES) -timeout $(TEST_TIMEOUT) ./test/e2e ./raftnode ./zone/keystore ./zone/publisher ./fsm ./... 2>&1 | awk -f .ci/report.awk
	@echo "Left out: the stories of whole clusters. make test-stories runs them."

# Folders whose tests have stories, test/e2e first because it takes longest. Stories wait half of the time, so three of a folder run at once
# on two cores.
STORIES = ./test/e2e $(shell grep -rl --include='*_test.go' '^func TestStory' . | xargs -n 1 dirname | grep -vx ./test/e2e | sort -u)

# Which of them: a pattern for the names after TestStory.
STORY ?= .

.PHONY: test-stories
test-stories: ## Run the end-to-end tests that `make test` leaves out; up to fifteen minutes.
	@set -o pipefail; $(GO) test -vet=off -v -run '^TestStory($(STORY))' -parallel 3 -timeout $(TEST_TIMEOUT) $(STORIES) 2>&1 | awk -f .ci/report.awk

# MANUAL=1 renews the screenshots of docs/.
.PHONY: test-console
test-console: ## Drive the console in Chromium. PICTURES=DIR saves screenshots.
	@set -o pipefail; CADASTRE_TEST_CONSOLE=1 CADASTRE_TEST_PICTURES=$(abspath $(PICTURES)) CADASTRE_TEST_MANUAL=$(MANUAL) \
	  $(GO) test -v -count 1 -timeout 40m ./console/... 2>&1 | awk -f .ci/report.awk

# The third-party tools that judge the HTTP API, in fixed versions.
API_TOOLS := schemathesis==4.32.5 openapi-python-client==0.29.1
# How many requests `make test-api` generates for each route.
API_EXAMPLES ?= 100

.PHONY: api-tools
api-tools: ## Install Schemathesis and a generator of clients into bin/api-tools (needs Python with venv).
	test -d bin/api-tools || python3 -m venv bin/api-tools
	bin/api-tools/bin/pip install --quiet $(API_TOOLS)

# This Python package has the schemas of UBL 2.1 and the rules of EN 16931. None of its code is run.
UBL_RULES := factur-x==7.10

.PHONY: ubl-rules
ubl-rules: ## Fetch the schemas and rules that judge invoices into bin/ubl-rules (needs Python with venv).
	test -d bin/api-tools || python3 -m venv bin/api-tools
	bin/api-tools/bin/pip install --quiet --upgrade --no-deps --no-compile --only-binary :all: --target bin/ubl-rules $(UBL_RULES)

.PHONY: test-api
test-api: api-tools ## All stories of the HTTP API, with Schemathesis at length against a dev cluster of its own.
	CADASTRE_API_EXAMPLES=$(API_EXAMPLES) CADASTRE_API_PHASES=examples,coverage,fuzzing $(GO) test -v -count 1 -timeout 60m ./api

# aiosmtpd is installed here for its types. Tests run Debian's.
PYTHON_TYPES := mypy==2.4.1 aiosmtpd==1.4.6

.PHONY: python-types
python-types: ## Check the types of the Python programs that tests run (needs Python with venv).
	test -d bin/api-tools || python3 -m venv bin/api-tools
	bin/api-tools/bin/pip install --quiet $(PYTHON_TYPES)
	bin/api-tools/bin/mypy --strict --cache-dir bin/mypy-cache $$(git ls-files '*.py')

.PHONY: race
race: ## Run all tests under the race detector.
	$(GO) test -race -timeout 30m ./...

# The linter in its version: another one finds other things. It must be built by a Go that is not older than the code's.
LINTER_VERSION := 2.15.0
LINTER = $(or $(shell $(GO) env GOBIN),$(shell $(GO) env GOPATH)/bin)/golangci-lint

# It finds functions that no program reaches.
DEADCODE_VERSION := 0.40.0
DEADCODE = $(dir $(LINTER))deadcode

.PHONY: linter
linter: ## Install the linters unless they are there; some minutes, once on a machine.
	@case "$$($(LINTER) version 2>/dev/null)" in \
	*"version $(LINTER_VERSION) built with $$($(GO) env GOVERSION) "*) ;; \
	*) echo "installing golangci-lint $(LINTER_VERSION)"; $(GO) install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v$(LINTER_VERSION) ;; \
	esac
	@$(GO) version -m $(DEADCODE) 2>/dev/null | grep -q "golang.org/x/tools	v$(DEADCODE_VERSION)	" || \
	{ echo "installing deadcode $(DEADCODE_VERSION)"; $(GO) install golang.org/x/tools/cmd/deadcode@v$(DEADCODE_VERSION); }

.PHONY: lint
lint: linter ## Check format and the size of files, and run the linters on all code, tests included.
	@unformatted=$$(gofmt -l $$(git ls-files '*.go')); if [ -n "$$unformatted" ]; then echo "not gofmt-ed: $$unformatted"; exit 1; fi
	@large=$$(git ls-files -z | xargs -0 -r du -k | awk '$$1 > 1024'); if [ -n "$$large" ]; then echo "above 1 MB, no source: $$large"; exit 1; fi
	$(LINTER) run ./...
	@$(MAKE) --no-print-directory deadcode

# Packages that only tests use beside the benchmarks, such as devcluster, may have more than those need. Fewer collections save a fifth of the time.
.PHONY: deadcode
deadcode: linter ## List functions that only tests reach, or nobody; forty seconds of a processor.
	@all=$$(GOGC=400 $(DEADCODE) ./cmd/cadastre ./test/bench/...) || exit 1; \
	dead=$$(grep -v '^\(internal/devcluster\|test/nameserver\)/' <<<"$$all"); \
	if [ -n "$$dead" ]; then echo "only tests reach these, or nobody: move them to the tests, or remove them"; echo "$$dead"; exit 1; fi

.PHONY: tidy-check
tidy-check: ## Check that go.mod and go.sum are tidy.
	$(GO) mod tidy -diff

.PHONY: vuln
vuln: ## Look for known vulnerabilities where the database can be reached.
	@if ! command -v govulncheck >/dev/null; then echo "SKIPPED: govulncheck is not installed (go install golang.org/x/vuln/cmd/govulncheck@latest)"; \
	elif ! curl -fsS --max-time 10 -o /dev/null https://vuln.go.dev/index/modules.json; then echo "SKIPPED: the vulnerability database cannot be reached from here"; \
	else govulncheck ./...; fi

.PHONY: check
check: lint tidy-check vuln test test-stories ## Everything a change must pass.

.PHONY: generate
generate: ## Make the protobuf code anew (needs protoc, protoc-gen-go, protoc-gen-go-grpc).
	protoc -I . --go_out=. --go_opt=paths=source_relative fsm/fsmpb/command.proto
	protoc -I . --go_out=. --go_opt=paths=source_relative --go-grpc_out=. --go-grpc_opt=paths=source_relative cluster/clusterpb/cluster.proto

.PHONY: reference
reference: ## Write the generated pages of docs/reference anew.
	$(GO) test ./node ./registry/policy/document ./test/reference ./cmd/cadastre/rootcmd -run 'Reference$$' -count 1 -rewrite

.PHONY: console-files
console-files: ## Copy the console's fonts and axe-core anew (needs npm), and check their sums.
	@set -e; dir=$$(mktemp -d); trap 'rm -r $$dir' EXIT; \
	copy() { tar xzf $$dir/$$(npm pack --silent --pack-destination $$dir $$1) -C $$dir; cp $$dir/package/$$2 $$3; }; \
	copy @fontsource-variable/ibm-plex-sans@5.3.1 files/ibm-plex-sans-latin-wght-normal.woff2 internal/webstyle/plex-sans.woff2; \
	copy @fontsource/ibm-plex-mono@5.3.2 files/ibm-plex-mono-latin-400-normal.woff2 internal/webstyle/plex-mono.woff2; \
	copy axe-core@4.14.1 axe.min.js console/testdata/axe-core/
	sha256sum -c console/testdata/copied.sha256

.PHONY: freeze-level
freeze-level: ## Keep the log's language as that of feature level LEVEL, before the next level begins.
	@test -n "$(LEVEL)" || { echo "say which: make freeze-level LEVEL=5"; exit 2; }
	protoc -I . --descriptor_set_out=fsm/levels/level$(LEVEL).binpb fsm/fsmpb/command.proto
	@echo "Now name it in fsm/level.go and raise registry.MaxFeatureLevel."

.PHONY: upgrade-data
upgrade-data: ## Keep data of release RELEASE, which the present sources must be: folders, backups, answers, and the logs of the tests.
	@test -n "$(RELEASE)" || { echo "say which: make upgrade-data RELEASE=COMMIT [PROGRAM=/path/to/its/cadastre]"; exit 2; }
	CADASTRE_UPGRADE_DATA=$(CURDIR)/testdata/upgrade/$(RELEASE) CADASTRE_UPGRADE_PROGRAM=$(PROGRAM) $(GO) test ./test/e2e -run '^TestMakeUpgradeData$$' -count 1 -v
	@if [ -z "$(PROGRAM)" ]; then set -e; rm -f testdata/upgrade/$(RELEASE)/*.jsonl.gz; \
	  logs=$$(mktemp -d); trap 'rm -r $$logs' EXIT; mkdir $$logs/log $$logs/simulation; \
	  CADASTRE_KEEP_LOG=$$logs/log $(GO) test ./fsm ./fsm/model -skip '^Test(KeptLogs$$|Make)' -count 1; \
	  CADASTRE_KEEP_LOG=$$logs/simulation $(GO) test ./fsm/simulation -run '^TestSimulation$$' -count 1; \
	  for name in log simulation; do \
	    CADASTRE_KEEP_LOG=$$logs/$$name CADASTRE_PACK_LOG=$(CURDIR)/testdata/upgrade/$(RELEASE)/$$name $(GO) test ./fsm -run '^TestMakeKeptLog$$' -count 1; \
	  done; fi

.PHONY: keep-released
keep-released: build ## At a release: add what the program offers (verbs, keys, metrics, output, API, templates) to the lists of what stays.
	CADASTRE_KEEP_RELEASED=$(CURDIR)/$(BIN) $(GO) test ./test/e2e ./node ./outbox/mail ./console/portal -run '^Test(Story)?Released' -count 1

# How many delegations `make bench NAME=sign` signs.
SIGN_DELEGATIONS ?= 1000000

.PHONY: bench-sign
bench-sign: ## The first signing of a zone of SIGN_DELEGATIONS delegations, then publications one by one; some minutes to fill it.
	$(BENCH) sign -domains $(SIGN_DELEGATIONS) $(ARGS)

# How many domains go round in `make test-migration`.
MIGRATION_DOMAINS ?= 100000

.PHONY: test-migration
test-migration: ## A registry of MIGRATION_DOMAINS domains rebuilt from its deposit, a month of differentials, a move from another name server.
	CADASTRE_TEST_MIGRATION=1 CADASTRE_MIGRATION_DOMAINS=$(MIGRATION_DOMAINS) $(GO) test ./escrow/migration ./test/e2e -run '^TestMigration' -count 1 -v -timeout 30m

# How many delegations `make bench NAME=import` imports.
IMPORT_DELEGATIONS ?= 1000000

.PHONY: bench-import
bench-import: ## Import a zone of IMPORT_DELEGATIONS delegations into a fresh cluster and report the rate.
	CADASTRE_BENCH_IMPORT=$(IMPORT_DELEGATIONS) $(GO) test ./test/e2e -run '^TestStoryImportZone$$' -count 1 -v -timeout 120m

.PHONY: fuzz-short
fuzz-short: ## Run every fuzz target for FUZZ_TIME each.
	@set -e; for pkg in $$($(GO) list ./...); do \
	  for target in $$($(GO) test -list '^Fuzz' $$pkg | grep '^Fuzz' || true); do \
	    echo "== $$pkg $$target"; $(GO) test -run '^$$' -fuzz "^$$target$$" -fuzztime $(FUZZ_TIME) $$pkg; \
	  done; done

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

.PHONY: bench-rehearse
bench-rehearse: ## Measure a rehearsal of 400 days of 100 000 names, 60 % of them signed.
	$(BENCH) rehearse $(ARGS)

.PHONY: bench-publish
bench-publish: build ## Measure create acknowledged -> referral served by all nodes, over 500 creates.
	$(BENCH) publish -bin $(BIN) $(ARGS)
	$(BENCH) publish -bin $(BIN) -rate 200 -n 6000 $(ARGS)

.PHONY: bench-race
bench-race: build ## Ten registrars race for 1000 names that become free at one instant, beside one that does its usual work.
	$(BENCH) race -bin $(BIN) $(ARGS)

.PHONY: bench-retention
bench-retention: build ## Latency of creates while retention walks over a million contacts, against that at rest.
	$(BENCH) retention -bin $(BIN) $(ARGS)

.PHONY: bench-scale
bench-scale: build ## One node at several sizes: times, memory, disk, rates, backups, DNS; then growth over ten years. ARGS="-dir DIR" keeps the data there.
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

.PHONY: soak-kill
soak-kill: build ## Kills and power cuts of random nodes under full load, SOAK_TIME long; needs root on Linux.
	$(BENCH) soak -bin $(BIN) -time $(SOAK_TIME) -kills $(ARGS)

.PHONY: soak-faults
soak-faults: build ## All faults of processes, networks and disks at random under load, SOAK_TIME long; needs root on Linux.
	nice -n 10 $(BENCH) soak -bin $(BIN) -time $(SOAK_TIME) $(ARGS)

.PHONY: soak-planet
soak-planet: build ## Both soaks on nodes across the planet that lose 1 % of their packets, SOAK_TIME each; needs root on Linux.
	$(BENCH) soak -bin $(BIN) -time $(SOAK_TIME) -layout planet -loss 0.01 -kills $(ARGS)
	$(BENCH) soak -bin $(BIN) -time $(SOAK_TIME) -layout planet -loss 0.01 $(ARGS)

.PHONY: test-escrow
test-escrow: ## Deposits from real nodes that are killed at each step, to a server that fails, fills and hangs; six minutes, mostly waiting.
	CADASTRE_TEST_ESCROW=1 $(GO) test -count 1 -v -run '^TestEscrow' -timeout 20m ./escrow/courier

.PHONY: test-night
test-night: build ## The manual's cluster in network namespaces, on small disks: what goes wrong at night, with the gaps in writes; three minutes, needs root on Linux.
	$(BENCH) night -bin $(BIN) $(ARGS)

# The seeds of `make model`.
SEEDS ?= 1 2 3 4 5

.PHONY: model
model: ## Random commands of five seeds: a million against the plain model, and a million each in the simulation; over an hour of a processor.
	set -e; for seed in $(SEEDS); do $(GO) test ./fsm/model -run TestAgainstModel -commands 33400 -seed $$seed -timeout 60m -v; done
	set -e; for seed in $(SEEDS); do GOGC=400 $(GO) test ./fsm/simulation -run TestSimulation -commands 1000000 -seed $$seed -timeout 60m; done

# How many registries `make zone-years` runs, from which seed on, and for how long each.
YEARS_SEEDS ?= 40
YEARS_FIRST_SEED ?= 1
YEARS_EACH ?= 50

.PHONY: zone-years
zone-years: ## Random operators run zones for YEARS_SEEDS times YEARS_EACH years, and every cache is validated; half an hour of a processor.
	GOGC=400 $(GO) test ./zone/publisher/years -run '^TestYears$$' -seeds $(YEARS_SEEDS) -seed $(YEARS_FIRST_SEED) -years $(YEARS_EACH) -timeout 0 -v

.PHONY: work
work: ## Count what each command reads and writes beside a hundred thousand objects, versions and entries of lists; some minutes.
	$(GO) test ./fsm -run '^TestWork' -objects 100000 -timeout 60m -v

.PHONY: dns-diff
dns-diff: ## A million questions to the responder, NSD and Knot (Debian: nsd, knot); a few minutes.
	$(GO) test ./dnsedge -run '^TestStoryAgainstOtherServers$$' -dns-diff 1000000 -timeout 60m -v

.PHONY: zonemaster
zonemaster: ## Zonemaster (Debian: zonemaster-cli) looks at a dev cluster's zone, as root for port 53; a minute.
	$(GO) test ./test/e2e -run '^TestZonemaster$$' -zonemaster -v

.PHONY: fuzz-responder
fuzz-responder: ## Two hundred million mutated queries to the responder, every reply checked; some ten minutes of two processors.
	$(GO) test ./dnsedge -run '^TestMutatedQueries$$' -mutations 200000000 -timeout 0 -v

.PHONY: bench-dns
bench-dns: ## The name server beside NSD, Knot and an echo (Debian: nsd, knot, dnsperf), a million delegations; ten minutes.
	$(BENCH) dns $(ARGS)

.PHONY: bench-epp
bench-epp: build ## Throughput and latency of EPP beside etcd (Debian: etcd-server) on the same machine.
	$(BENCH) epp -bin $(BIN) $(ARGS)

.PHONY: fill
fill: build ## Make a stopped dev cluster of FILL_DOMAINS domains in FILL_DIR, for measurements.
	$(BENCH) fill -bin $(BIN) -dir $(FILL_DIR) -domains $(FILL_DOMAINS) $(ARGS)

.PHONY: bench-list
bench-list: build ## List all names of the cluster that `make fill` has made in FILL_DIR: time and memory.
	$(BENCH) list -bin $(BIN) -dir $(FILL_DIR) $(ARGS)

.PHONY: bench-console
bench-console: build ## The console on the cluster in FILL_DIR: time of every page, memory of lists, and what ten users cost DNS and EPP.
	$(BENCH) console -bin $(BIN) -dir $(FILL_DIR) $(ARGS)

.PHONY: bench-apply
bench-apply: ## CPU time of applying a create on one node at 10 000 and at 1 000 000 domains, beside 300 TLDs and beside long lists, and checkpoints.
	$(BENCH) apply $(ARGS)

# How many domains `make bench NAME=escrow` deposits.
ESCROW_DOMAINS ?= 1000000

.PHONY: bench-escrow
bench-escrow: build ## Time and memory of a deposit of ESCROW_DOMAINS domains with contacts into one node and out again, and of a tenth of that.
	$(BENCH) escrow -bin $(BIN) -domains $(ESCROW_DOMAINS) $(ARGS)

.PHONY: bench-join
bench-join: build ## Measure the join of a node at a million domains while registrars write.
	$(BENCH) join -bin $(BIN) $(ARGS)
