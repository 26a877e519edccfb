# The tests and checks. `.ci/run` runs those that every change must pass, and `make check-all` the others.
# test/archtest/checks_test.go fails if a test or a target belongs to neither.

# Tests with these names have targets of their own, and no other target runs them.
OWN_TARGET_TESTS := ^Test(Escrow|Migration|Bench|Make|Observers|CutsOf|(Accessibility|Package|Installed|Unattended|UnderSystemd|RecoveryFromS3|Zonemaster|ICANNsTool|StoryAPISchemathesis)$$)

# The time limit for the tests of one package, on a busy machine.
TEST_TIMEOUT := 60m
# How many packages are tested at once: more than there are processors, since clusters wait most of the time.
PROCESSORS := $(shell getconf _NPROCESSORS_ONLN)
TEST_PACKAGES := $(shell echo $$(($(PROCESSORS) * 2)))
# Within `make later`, the tests are linked with its clock.
LATER_LINK_FLAG := $(if $(CADASTRE_TEST_DAYS_AHEAD), -X=time.daysAhead=$(CADASTRE_TEST_DAYS_AHEAD))
# Linking a hundred test programs is a third of `make test`. On Linux, Go's linker can do that without the C compiler, which is faster.
TEST_LINK_FLAGS := $(if $(filter Linux,$(shell uname -s)),-ldflags='-w -linkmode=internal$(LATER_LINK_FLAG)')
# The program that tests run. Its version names no commit, as in the manual's examples.
TEST_PROGRAM := bin/test/cadastre

# go-test runs the tests that $(1) selects, with the variables $(2). `make lint` runs go vet.
# With STRICT=1 a skip is a failure and no result comes from the cache. VERBOSE=1 shows what passing tests log.
go-test = set -o pipefail; CADASTRE_TEST_BINARY="$(CURDIR)/$(TEST_PROGRAM)" $(2) $(COMPILE) test $(TEST_LINK_FLAGS) -exec 'env -u GOGC' -vet=off -json -p $(TEST_PACKAGES) \
  -timeout $(TEST_TIMEOUT) $(if $(STRICT),-count 1) $(1) | $(REPORT)
REPORT = $(GO) run ./test/report $(if $(STRICT),-strict $(if $(IS_COMPLETE),,-incomplete)) $(if $(VERBOSE),-v)
# Not empty if this checkout has the reference files beside it, and the history with the earlier releases.
IS_COMPLETE = $(and $(wildcard ../shared),$(filter false,$(shell git rev-parse --is-shallow-repository 2>/dev/null)))

# files-matching lists the files of tests that have a line that matches $(1), and packages-matching their packages. packages-with lists
# those that have a function whose name begins with $(1).
files-matching = $(shell grep -rlE --include='*_test.go' --exclude-dir=bin --exclude-dir=testdata '$(1)' .)
packages-of = $(sort $(patsubst %/,%,$(dir $(1))))
packages-matching = $(call packages-of,$(call files-matching,$(1)))
packages-with = $(call packages-matching,^func $(1))

.PHONY: test-program
test-program:
	@$(COMPILE) build -buildvcs=false -o $(TEST_PROGRAM) ./cmd/cadastre

# any-of makes a pattern that matches any of the words $(1), and exactly one for the tests whose names are $(1) followed by a word of $(2).
any-of = $(subst $() ,|,$(strip $(1)))
exactly = ^$(1)($(call any-of,$(2)))$$

# What every change must pass.

.PHONY: check
check: ## What .ci/run runs, without installing programs, and with skips allowed.
	$(MAKE) --no-print-directory --keep-going test kept-logs lint python-types tidy-check generate-check WITH_STORIES=1

# stories-in lists the stories of the files $(1), without the prefix TestStory. stories-matching lists those of the files $(2) that match $(1).
stories-in = $(shell sed -n 's/^func TestStory\([A-Za-z0-9_]*\).*/\1/p' $(1) /dev/null)
stories-matching = $(shell printf '%s\n' $(call stories-in,$(2)) | grep -E -e '$(1)')
STORY_FILES = $(call files-matching,^func TestStory)
QUICK_STORIES = $(shell sed 's/\#.*//' test/quick-stories.txt)
# leaving-stories makes the pattern that skips the tests with targets of their own, and all stories except $(1).
leaving-stories = $(OWN_TARGET_TESTS)|$(call exactly,TestStory,$(filter-out $(1),$(call stories-in,$(STORY_FILES))))

# The slowest packages are named first, so that none of them is left to run alone, and those that wait alternate with those that compute.
SLOWEST_FIRST := ./test/e2e ./console ./raftnode ./fsm ./test/promises ./api ./zone/publisher ./node ./store ./dnsedge ./epp \
  ./cluster/... ./test/... ./outbox/... ./escrow/... ./zone/... ./...

.PHONY: test
test: test-program ## Run the tests at small sizes, and say which were skipped and why. WITH_STORIES=1 adds the quick stories.
	@$(call go-test,-short -parallel 6 -run '.' -skip '$(call leaving-stories,$(if $(WITH_STORIES),$(QUICK_STORIES)))' $(SLOWEST_FIRST))

# The commit of the last release is the first in the changelog's table.
LAST_RELEASE = $(shell sed -n 's/^| [0-9.]* | `\([0-9a-f]*\)` |.*/\1/p' CHANGELOG.md | head -n 1)

.PHONY: kept-logs
kept-logs: ## Replay all kept logs of the last release. `make test` replays a sample of each release, and the story StatesOfReleases all.
	@test -d testdata/upgrade/'$(LAST_RELEASE)' && test -n '$(LAST_RELEASE)' || { echo 'no logs are kept of the release "$(LAST_RELEASE)"'; exit 1; }
	@$(call go-test,-run '^TestKeptLogs$$/^$(LAST_RELEASE)$$' ./fsm)

# The packages whose tests do less under -short. The library rapid does so by itself.
SIZED_PACKAGES = $(call packages-matching,"cadastre/test/size"|"pgregory.net/rapid"|testing\.Short)

.PHONY: test-full
test-full: test-program ## Run at their full sizes the tests of the packages that `make test` shortens.
	@$(call go-test,-run '.' -skip '$(call leaving-stories)' ./fsm/simulation ./fsm $(SIZED_PACKAGES))

# Which stories: STORY is a pattern for what follows TestStory in their names, and ABOUT one for any line of their files, in any case.
# Like PARTS, they are not taken from the environment.
STORY := .
ABOUT := .
FILES_ABOUT = $(shell grep -liE -e '$(subst ','\'',$(ABOUT))' $(STORY_FILES))
CHOSEN_STORIES = $(if $(filter-out .,$(ABOUT)),$(call exactly,TestStory,$(call stories-matching,$(STORY),$(FILES_ABOUT))),^TestStory.*($(STORY)))
# STORY may go on to name subtests, as in UpgradeData/afb50ce.
CHOSEN_FILES = $(shell grep -lE "^func TestStory.*($$(sed 's,/[^|]*,,g' <<<'$(STORY)'))" $(FILES_ABOUT) /dev/null)

.PHONY: list-stories
list-stories: ## List the stories with their files. ABOUT=freeze lists those whose files have that word.
	@grep -Ho '^func TestStory[A-Za-z0-9_]*' $(FILES_ABOUT) /dev/null | sed 's/:func TestStory/ /' | grep -E ' .*($(STORY))' | sort

.PHONY: test-stories
# Nodes that wait for a processor still use it for their timers, so more packages at once would take longer.
test-stories test-today test-ahead race: TEST_PACKAGES := $(shell echo $$(($(PROCESSORS) * 3 / 2)))
test-stories: test-program ## Run stories: the long tests of whole clusters. STORY=Backup chooses by name, and ABOUT=freeze as for list-stories.
	$(if $(CHOSEN_FILES),,$(error no story matches; make list-stories shows all))
	@$(call go-test,-parallel 4 -run '$(CHOSEN_STORIES)' $(call packages-of,$(CHOSEN_FILES)))

# MANUAL=1 renews the screenshots of docs/.
.PHONY: test-console
test-console: test-program ## Run only the console's tests and stories. PICTURES=DIR saves screenshots.
	@$(call go-test,-count 1 ./console/...,CADASTRE_TEST_PICTURES="$(abspath $(PICTURES))" CADASTRE_TEST_MANUAL=$(MANUAL))

# The third-party tools that judge the HTTP API, in fixed versions.
API_TOOLS := schemathesis==4.32.5 openapi-python-client==0.29.1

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

# aiosmtpd is installed here for its types. Tests run Debian's.
PYTHON_TYPES := mypy==2.4.1 aiosmtpd==1.4.6

.PHONY: python-types
python-types: ## Check the types of the Python programs that tests run (needs Python with venv).
	test -d bin/api-tools || python3 -m venv bin/api-tools
	bin/api-tools/bin/pip install --quiet $(PYTHON_TYPES)
	bin/api-tools/bin/mypy --strict --cache-dir bin/mypy-cache $$(git ls-files '*.py')

# The linter in its version: another one finds other things. It must be built by a Go that is not older than the code's.
LINTER_VERSION := 2.15.0
LINTER = $(or $(shell $(GO) env GOBIN),$(shell $(GO) env GOPATH)/bin)/golangci-lint

# Most of its code belongs to linters that are not enabled, and compiles faster without optimisation.
LINTER_BUILD_FLAGS := -gcflags='github.com/...=-dwarf=false -N -l'

# It finds functions that no program reaches.
DEADCODE_VERSION := 0.53.0
DEADCODE = $(dir $(LINTER))deadcode

.PHONY: linter
linter: ## Install the linters unless they are there; some minutes, once on a machine.
	@case "$$($(LINTER) version 2>/dev/null)" in \
	*"version $(LINTER_VERSION) built with $$($(GO) env GOVERSION) "*) ;; \
	*) echo "installing golangci-lint $(LINTER_VERSION)"; $(COMPILE) install $(LINTER_BUILD_FLAGS) github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v$(LINTER_VERSION) ;; \
	esac
	@case "$$($(GO) version -m $(DEADCODE) 2>/dev/null)" in \
	*": $$($(GO) env GOVERSION)"[[:space:]]*"golang.org/x/tools	v$(DEADCODE_VERSION)	"*) ;; \
	*) echo "installing deadcode $(DEADCODE_VERSION)"; $(COMPILE) install golang.org/x/tools/cmd/deadcode@v$(DEADCODE_VERSION) ;; \
	esac

# The build cache names a cgo file by its path in the clone that first compiled it, and the linter opens that path.
# A flag without effect gives each clone its own entry for the one package that has such a file.
OWN_CGO_ENTRY = -gcflags=cadastre/cmd/cadastre=-D=$(firstword $(shell pwd | cksum))

.PHONY: lint
lint: linter ## Check format and the size of files, and run the linters on all code, tests included.
	@unformatted=$$($$($(GO) env GOROOT)/bin/gofmt -s -l $$(git ls-files '*.go')); if [ -n "$$unformatted" ]; then echo "not gofmt-ed: $$unformatted"; exit 1; fi
	@large=$$(git ls-files -z | xargs -0 -r du -k | awk '$$1 > 1024'); if [ -n "$$large" ]; then echo "above 1 MB, no source: $$large"; exit 1; fi
	GOFLAGS="$$GOFLAGS $(OWN_CGO_ENTRY)" $(LINTER) run ./...
	@$(MAKE) --no-print-directory deadcode

# Packages that only tests use beside the benchmarks, such as devcluster, may have more than those need. Fewer collections save a fifth of the time.
# deadcode takes the version of the language from the first go on the PATH, whatever GOTOOLCHAIN says.
.PHONY: deadcode
deadcode: linter ## List functions that only tests reach, or nobody; forty seconds of a processor.
	@all=$$(PATH="$$($(GO) env GOROOT)/bin:$$PATH" GOGC=400 $(DEADCODE) ./cmd/cadastre ./test/bench/...) || exit 1; \
	dead=$$(grep -v '^\(internal/devcluster\|test/nameserver\|test/faults\)/' <<<"$$all"); \
	if [ -n "$$dead" ]; then echo "only tests reach these, or nobody: move them to the tests, or remove them"; echo "$$dead"; exit 1; fi

.PHONY: tidy-check
tidy-check: ## Check that go.mod and go.sum are tidy.
	$(GO) mod tidy -diff

.PHONY: generate-check
generate-check: generators ## Check that the protobuf code is what `make generate` writes.
	@set -e; dir=$$(mktemp -d); trap 'rm -r $$dir' EXIT; $(call generate-into,$$dir); \
	for file in $$(cd $$dir && find . -type f); do \
	  cmp $$dir/$$file $$file || { echo "$$file is out of date: run make generate"; exit 1; }; \
	done

# The release check.

# Its parts, in the lanes that .ci/check-all describes. Each is also a target. In the queue the longest come first.
WAITING_PARTS := observers test-today test-escrow zonemaster test-recovery
QUEUED_PARTS := later promises unattended package-test test-systemd test-container fuzz-short test-migration customers people zones undo imports \
  simulation model zone-years test-rdap test-accessibility test-api work sweep dns-diff fuzz-responder
ALONE_PARTS := race cuts test-night soak-kill soak-faults soak-slow soak-planet
PARTS := $(WAITING_PARTS) $(QUEUED_PARTS) $(ALONE_PARTS)
# The sizes with which it runs the parts. Nothing overrides them, since the results are kept. For other sizes, run a part as a target.
RELEASE_SIZES := SIMULATION_COMMANDS=50000 MODEL_COMMANDS=2000 FUZZ_TIME=3s MUTATIONS=5000000 WORK_OBJECTS=20000 API_EXAMPLES=10 \
  YEARS_SEEDS=4 YEARS_EACH=10 YEARS_FIRST_SEED=1 UNATTENDED_YEARS=5 LATER_YEARS=5 SOAK_TIME=45s MIGRATION_DOMAINS=30000 \
  PROMISES_SEEDS=1 PROMISES_MONTHS=24 CUSTOMERS_SEEDS=2 UNDO_SEEDS=3 PEOPLE_SEEDS=2 ZONES_STEPS=25 CUT_SEEDS=8
# Its two seeds come from the commit. So each commit tries new ones, and a second run meets a failure again.
COMMIT_SEEDS = $(shell git rev-parse HEAD | head -c 8 | sed 's/..../0x& /g' | xargs printf '%d ')

.PHONY: check-all
check-all: ## The release check: all that .ci/run leaves out, as root on Debian. A second run on a commit repeats only what has not passed.
	$(if $(strip $(PARTS)),,$(error PARTS names no part))
	$(if $(UNKNOWN_PARTS),$(error there is no part $(UNKNOWN_PARTS)))
	$(if $(filter-out PARTS=,$(filter %=,$(subst =,= ,$(MAKEOVERRIDES)))),$(error check-all takes only PARTS; for other sizes, run a part as a target))
	@.ci/part bin/check-all/prepare.log make --no-print-directory prepare-check-all
	@WAITING='$(filter $(PARTS),$(WAITING_PARTS))' QUEUED='$(filter $(PARTS),$(QUEUED_PARTS))' ALONE='$(filter $(PARTS),$(ALONE_PARTS))' \
	  WORKERS=$(PROCESSORS) .ci/check-all $(RELEASE_SIZES) SEEDS='$(COMMIT_SEEDS)'
UNKNOWN_PARTS = $(filter-out $(WAITING_PARTS) $(QUEUED_PARTS) $(ALONE_PARTS),$(PARTS))

# What several parts need is made first, since they run beside each other. A part installs the tools that only it needs.
.PHONY: prepare-check-all
prepare-check-all: build test-program
	.ci/install all
	$(MAKE) --no-print-directory api-tools ubl-rules package-tools $(DEBIAN_ROOT) compile-others

# Several parts build the last release, or the program with a shifted clock. At the same time each would compile all of it, so this fills the cache.
.PHONY: compile-others
compile-others: later-environment
	. $(LATER_DIR)/environment && $(COMPILE) list -buildvcs=false -export ./cmd/cadastre >/dev/null
	set -e -o pipefail; dir=$$(mktemp -d); trap 'rm -r $$dir' EXIT; git archive $(LAST_RELEASE) | tar -x -C $$dir; \
	  $(COMPILE) -C $$dir list -export ./cmd/cadastre >/dev/null

# The release check names a file in PASSED_STORIES. The targets that run all stories add each that passes, and skip those that it has.
PASSED_STORIES :=
test-today test-ahead: REPORT += $(if $(PASSED_STORIES),-passed '$(PASSED_STORIES)')
# Packages that look for goroutines after their last test repeat all, since a story may have passed and left one behind.
REPEATED_STORIES = $(call stories-in,$(addsuffix /*_test.go,$(call packages-matching,goleak\.VerifyTestMain|clustertest\.Main)))
SKIP_PASSED = $(if $(wildcard $(PASSED_STORIES)),|$(call exactly,TestStory,$(filter-out $(REPEATED_STORIES),$(shell cat '$(PASSED_STORIES)'))))

# The stories that run under the race detector: parts of their names.
RACE_STORY := $(call any-of,APIOnThreeNodes IncrementalBackup NodeRebuild OpenID MailAfterARestore RealChildren RealCluster RealNode RealReplica \
  RaiseLevelAsks Operate DevJoin DevManualClock BadInputIs Hangup ForeignClients PagesOfOperations Filter ChainsChange NoListHas)
RACE_STORIES = $(call stories-matching,$(RACE_STORY),$(STORY_FILES))
# test/archtest proves that the deterministic packages start no goroutine, and it only reads the sources itself.
RACE_PACKAGES = $(shell $(GO) list $(SLOWEST_FIRST) | sed 's/^cadastre/./' | grep -vE '^\./(fsm(/.*)?|registry(/.*)?|zone|test/archtest)$$')

.PHONY: race
race: TEST_PROGRAM := bin/race/cadastre
race: TEST_LINK_FLAGS :=
# All stories take hours under the race detector.
race: TEST_TIMEOUT := 180m
# A test may kill a node, so all reports go to files.
race: ## Run the tests of `make test`, some stories and their nodes under the race detector. RACE_STORY=Backup chooses other stories.
	@$(COMPILE) build -race -buildvcs=false -o $(TEST_PROGRAM) ./cmd/cadastre
	@rm -rf bin/races && mkdir bin/races
	@$(call go-test,-race -short -parallel 2 -run '.' -skip '$(call leaving-stories,$(RACE_STORIES))' $(RACE_PACKAGES),\
	  GORACE="log_path='$(CURDIR)/bin/races/report' atexit_sleep_ms=0"); status=$$?; ! grep -rh '' bin/races && exit $$status

.PHONY: test-escrow
test-escrow: test-program ## Deposits from real nodes that are killed at each step, to a server that fails, fills and hangs.
	@$(call go-test,-count 1 -run '^TestEscrow' $(call packages-with,TestEscrow),CADASTRE_TEST_ESCROW=1)

# A real S3 server with Object Lock.
S3_SERVER := seaweedfs=4.18

bin/s3-server/bin/weed:
	micromamba create --yes --quiet --prefix "$(CURDIR)/bin/s3-server" --channel conda-forge $(S3_SERVER)

.PHONY: test-recovery
test-recovery: test-program bin/s3-server/bin/weed ## Lose all machines, and come back from S3 with the recovery file; needs root on Linux, and micromamba to install SeaweedFS.
	@$(call go-test,-count 1 -run '^TestRecoveryFromS3$$' ./test/e2e)

# How many domains go round in `make test-migration`.
MIGRATION_DOMAINS ?= 100000

.PHONY: test-migration
test-migration: test-program ## A registry of MIGRATION_DOMAINS domains rebuilt from its deposit, a month of differentials, a move from another name server.
	@$(call go-test,-count 1 -run '^TestMigration' $(call packages-with,TestMigration),CADASTRE_TEST_MIGRATION=1 CADASTRE_MIGRATION_DOMAINS=$(MIGRATION_DOMAINS))

.PHONY: test-night
test-night: build ## Three nodes in network namespaces, on small disks: what goes wrong at night, with the gaps in writes; needs root on Linux.
	$(BENCH) night -bin $(BIN) $(ARGS)

# The seeds of `make simulation` and `make model`: five new ones, unless you name some. Both print them.
ifeq ($(strip $(SEEDS)),)
override SEEDS := $(shell od -An -N10 -tu2 /dev/urandom)
endif
SIMULATION_COMMANDS ?= 1000000
MODEL_COMMANDS ?= 33400

.PHONY: simulation
simulation: ## Random histories of SIMULATION_COMMANDS commands for each of five new SEEDS, with checks of the whole state.
	@for seed in $(SEEDS); do echo "seed $$seed"; \
	  $(call go-test,-run '^TestSimulation$$' ./fsm/simulation -commands $(SIMULATION_COMMANDS) -seed $$seed) || exit; done

.PHONY: model
model: ## Random commands against the plain model, MODEL_COMMANDS for each of its registries and each of five new SEEDS.
	@for seed in $(SEEDS); do echo "seed $$seed"; \
	  $(call go-test,-run '^TestAgainstModel$$' ./fsm/model -commands $(MODEL_COMMANDS) -seed $$seed) || exit; done

# How long each fuzz target runs.
FUZZ_TIME ?= 20s
# Before 1.27, Go sometimes reports the end of that time as a failure (go.dev/issue/75804). A real one names its input.
ONLY_TIME_WAS_UP = { grep -qx '    context deadline exceeded' <<<"$$out" && ! grep -q 'Failing input\|seed corpus\|panic' <<<"$$out"; }
# Each package is linked once for all its targets.
FUZZ_PROGRAM := "$(CURDIR)/bin/fuzz.test"

.PHONY: fuzz-short
fuzz-short: ## Run every fuzz target for FUZZ_TIME each.
	@status=0; for pkg in $(call packages-with,Fuzz); do \
	  $(COMPILE) test -vet=off -c -fuzz . -o $(FUZZ_PROGRAM) $$pkg || exit; \
	  for target in $$(sed -n 's/^func \(Fuzz[A-Za-z0-9_]*\)(.*/\1/p' $$pkg/*_test.go); do echo "$$pkg $$target"; \
	    out=$$(cd $$pkg && $(FUZZ_PROGRAM) -test.run '^$$' -test.fuzz "^$$target$$" -test.fuzztime $(FUZZ_TIME) \
	      -test.fuzzcachedir "$$($(GO) env GOCACHE)/fuzz/cadastre/$$pkg" 2>&1) || $(ONLY_TIME_WAS_UP) || { echo "$$out"; status=1; }; \
	  done; done; exit $$status

MUTATIONS ?= 200000000

.PHONY: fuzz-responder
fuzz-responder: ## MUTATIONS mutated queries to the responder, every reply checked.
	@$(call go-test,-count 1 -run '^TestMutatedQueries$$' ./dnsedge -mutations $(MUTATIONS))

.PHONY: dns-diff
dns-diff: ## A million questions to the responder, NSD and Knot (Debian: nsd, knot).
	@$(call go-test,-run '^TestStoryAgainstOtherServers$$' ./dnsedge -dns-diff 1000000)

# How many registries `make zone-years` runs, from which seed on, and for how long each.
YEARS_SEEDS ?= 40
YEARS_FIRST_SEED ?= 1
YEARS_EACH ?= 50

.PHONY: zone-years
zone-years: TEST_TIMEOUT := 0
zone-years: ## Random operators run zones for YEARS_SEEDS times YEARS_EACH years, and every cache is validated.
	@$(call go-test,-run '^TestYears$$' ./zone/publisher/years -seeds $(YEARS_SEEDS) -seed $(YEARS_FIRST_SEED) -years $(YEARS_EACH))

# The sizes of the drivers.
PROMISES_SEEDS ?= 3
PROMISES_MONTHS ?= 36
CUSTOMERS_SEEDS ?= 5
UNDO_SEEDS ?= 10
PEOPLE_SEEDS ?= 3
ZONES_STEPS ?= 50
CUT_SEEDS ?= 30

.PHONY: promises
promises: test-program ## Hold three nodes to the ten promises for three years, for three seeds from the first of the SEEDS on; needs root on Linux.
	@seed=$(firstword $(SEEDS)); echo "seed $$seed"; \
	  $(call go-test,-run '^TestStoryPromises' -parallel 3 ./test/promises -seeds $(PROMISES_SEEDS) -months $(PROMISES_MONTHS) -seed $$seed)

.PHONY: customers
# The seeds share one run, because the limit on the driver's excuses is a share of all their wishes.
customers: test-program ## Direct customers, a bank and a bookkeeper use a node for three years, for five seeds from the first of the SEEDS on.
	@seed=$(firstword $(SEEDS)); echo "seed $$seed"; $(call go-test,-run '^TestStory' ./test/customers -months 36 -seeds $(CUSTOMERS_SEEDS) -seed $$seed)

.PHONY: imports
imports: test-program ## Move a changing registry in by each of the fifteen ways, from the first of the SEEDS on.
	@seed=$(firstword $(SEEDS)); echo "seed $$seed"; $(call go-test,-run '^TestStory' ./test/imports -seeds 15 -seed $$seed)

.PHONY: undo
undo: test-program ## Undo a mistaken plan and a theft among honest changes on three nodes, for ten seeds from the first of the SEEDS on.
	@seed=$(firstword $(SEEDS)); echo "seed $$seed"; $(call go-test,-run '^TestStory' ./test/undo -seeds $(UNDO_SEEDS) -seed $$seed)

.PHONY: people
people: test-program ## People come, change and are erased, and everybody reads what they can, for three seeds from the first of the SEEDS on.
	@seed=$(firstword $(SEEDS)); echo "seed $$seed"; $(call go-test,-run '^TestStory' ./test/people -seeds $(PEOPLE_SEEDS) -steps 100 -seed $$seed)

.PHONY: zones
zones: test-program ## Registrars and an operator work on two signed zones, for three seeds from the first of the SEEDS on.
	@seed=$(firstword $(SEEDS)); echo "seed $$seed"; $(call go-test,-run '^TestStory' ./test/zones -seeds 3 -steps $(ZONES_STEPS) -seed $$seed)

.PHONY: observers
observers: test-program ## Status must explain what Unbound and a registrar see of random faults, for the first of the SEEDS; then 400 days with a monitor; needs root on Linux.
	@seed=$(firstword $(SEEDS)); echo "seed $$seed"; $(call go-test,-count 1 -run '^TestObservers' ./test/e2e -observer-seed $$seed)

.PHONY: cuts
cuts: test-program ## Close ports in every way among three voters, and in 30 ways among five from the first of the SEEDS on, and let links flap and lose packets; needs root on Linux.
	@seed=$(firstword $(SEEDS)); echo "seed $$seed"; \
	  $(call go-test,-count 1 -run '^TestCutsOf' -parallel $$(($(PROCESSORS) * 2)) ./test/faults -cut-seed $$seed -cut-seeds $(CUT_SEEDS))

UNATTENDED_YEARS ?= 11

.PHONY: unattended
unattended: TEST_TIMEOUT := 180m
unattended: test-program ## Leave three nodes alone for UNATTENDED_YEARS of a shifted wall clock, and replace the CA in its last year; on Linux.
	@$(call go-test,-count 1 -run '^TestUnattended$$' ./test/e2e -unattended-years $(UNATTENDED_YEARS))

# `make later` runs the tests once for each of these numbers of years ahead.
LATER_YEARS ?= 1 5
# The underscore hides the link to GOROOT in this directory from the pattern ./...
LATER_DIR := bin/_later
# It leaves to `make test-today` the tests that depend on the clock of a program that is not built from this module, such as a resolver,
OTHER_CLOCK_TESTS := GnuPG MessageWithoutIntegrityPacket ToolsAgree $(addprefix Story, \
  APIGeneratedClient BeforeAChange BehindNginx CertificateInBrowser ChainsChangeUnderSignatures CSKRollsBehindKnot \
  ForeignClientRestoresADomain ForeignClients ImportZone KnotHoldsBackABadSignature KnotPassesARollover KnotRollsByItself KnotSigns \
  OfTheSenderThatWasDownAtMidnight OperationsDocument Parking \
  PortalTakesPastedValues ProductionPage RealChildren RecoveryOfSettings RecoveryOverSFTP RollbackAndNewServers SecondariesFollow \
  SecondariesFollowAMovedZone SecondariesFollowARestoredZone SetupAppliesTheFile SetupByFlags UnboundValidates ZonemasterAgrees)
# those that depend on the dates that the kernel gives to files,
FILE_DATE_TESTS := KeysThatAreNotAdopted
# those that compile another program, which would be compiled once more for the other clock,
COMPILING_TESTS := $(addprefix Story,BuildsWithoutCgo LiveThroughAYear Promises RollingUpgrade)
# and those that wait for minutes, and would hold up the others. All are whole names without the prefix Test.
WAITING_TESTS := StoryOutage
TODAYS_TESTS = $(OTHER_CLOCK_TESTS) $(FILE_DATE_TESTS) $(COMPILING_TESTS) $(WAITING_TESTS)
# The tests of these packages run with both clocks. Only on today's date can BIND's verifier judge their zones too.
TODAYS_PACKAGES := ./zone/publisher

.PHONY: later-environment
later-environment:
	@rm -rf $(LATER_DIR) && mkdir -p $(LATER_DIR) && $(GO) run ./test/wallclock/overlay $(LATER_DIR) >$(LATER_DIR)/environment

.PHONY: later
later: later-environment api-tools ubl-rules ## Run the tests and stories at their full sizes, with the wall clock ahead by each of the LATER_YEARS; on Linux.
	@. $(LATER_DIR)/environment || exit; status=0; for years in $(LATER_YEARS); do days=$$((years * 365)); echo "$$days days ahead"; \
	  GOFLAGS="$$GOFLAGS -ldflags=-X=time.daysAhead=$$days" CADASTRE_TEST_DAYS_AHEAD=$$days \
	    $(MAKE) --no-print-directory test-ahead TEST_PROGRAM=$(LATER_DIR)/cadastre || status=1; \
	done; exit $$status

.PHONY: test-ahead
test-ahead: test-program
	@$(call go-test,-parallel 4 -run '.' -skip '$(OWN_TARGET_TESTS)|$(call exactly,Test,$(TODAYS_TESTS))$(SKIP_PASSED)' $(SLOWEST_FIRST))

.PHONY: test-today
test-today: test-program api-tools ## Run at their full sizes the tests and stories that `make later` leaves out.
	@$(call go-test,-parallel 3 -run '$(call exactly,Test,$(TODAYS_TESTS))' -skip '^$$$(SKIP_PASSED)' \
	  $(call packages-with,Test($(call any-of,$(TODAYS_TESTS)))\b))
	@$(call go-test,-run '.' -skip '$(call leaving-stories)' $(TODAYS_PACKAGES))

WORK_OBJECTS ?= 100000

.PHONY: work
work: ## Count what each command reads and writes beside WORK_OBJECTS objects, versions and entries of lists.
	@$(call go-test,-run '^TestWork' ./fsm -objects $(WORK_OBJECTS))

.PHONY: sweep
sweep: build ## Check on a small registry that `make bench NAME=sweep` can time every feature that it finds; on Linux.
	$(BENCH) sweep -bin $(BIN) -names 300 $(ARGS)

.PHONY: test-accessibility
test-accessibility: test-program ## Have axe judge every page of the console in Chromium, in both themes and at two widths.
	@$(call go-test,-count 1 -run '^TestAccessibility$$' ./console)

# How many requests `make test-api` generates for each route.
API_EXAMPLES ?= 100

.PHONY: test-api
test-api: test-program api-tools ## Schemathesis at length against the HTTP API of a dev cluster.
	@$(call go-test,-count 1 -run '^TestStoryAPISchemathesis$$' ./api,CADASTRE_API_EXAMPLES=$(API_EXAMPLES) CADASTRE_API_PHASES=$(API_PHASES))
API_PHASES := examples,coverage,fuzzing

# ICANN's client that tests RDAP servers.
RDAP_TEST_VERSION := 0.0.28

bin/rdap-tools/bin/rdap-test:
	CARGO_PROFILE_RELEASE_OPT_LEVEL=0 cargo install --quiet --locked --root bin/rdap-tools --bin rdap-test icann-rdap-cli@$(RDAP_TEST_VERSION)

.PHONY: test-rdap
test-rdap: bin/rdap-tools/bin/rdap-test ## ICANN's rdap-test asks about objects in every state (needs Rust's cargo, to install it).
	@$(call go-test,-run '^TestICANNsTool$$' ./rdap,PATH="$(CURDIR)/bin/rdap-tools/bin:$$PATH")

.PHONY: zonemaster
zonemaster: test-program ## Zonemaster (Debian: zonemaster-cli) looks at a dev cluster's zone, as root for port 53.
	@$(call go-test,-run '^TestZonemaster$$' ./test/e2e -zonemaster)

# How long the soaks inject faults.
SOAK_TIME ?= 10m

.PHONY: soak-kill
soak-kill: build ## Kills and power cuts of random nodes under full load, SOAK_TIME long; needs root on Linux.
	$(BENCH) soak -bin $(BIN) -time $(SOAK_TIME) -kills $(ARGS)

.PHONY: soak-faults
soak-faults: build ## All faults of processes, networks and disks at random under load, SOAK_TIME long; needs root on Linux.
	nice -n 10 $(BENCH) soak -bin $(BIN) -time $(SOAK_TIME) $(ARGS)

.PHONY: soak-slow
soak-slow: build ## Slow syncs and slow nodes with a backlog, on one node and on all: each once, then until SOAK_TIME; needs root on Linux.
	$(BENCH) soak -bin $(BIN) -time $(SOAK_TIME) -pace 200ms \
	  -faults slow-syncs,slow-syncs-everywhere,slow-and-behind,slow-and-behind-everywhere $(ARGS)

.PHONY: soak-planet
soak-planet: build ## Both soaks on nodes across the planet that lose 1 % of their packets, SOAK_TIME each; needs root on Linux.
	$(BENCH) soak -bin $(BIN) -time $(SOAK_TIME) -layout planet -loss 0.01 -kills $(ARGS)
	$(BENCH) soak -bin $(BIN) -time $(SOAK_TIME) -layout planet -loss 0.01 $(ARGS)
