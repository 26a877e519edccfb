# Installing, and what releases consist of.
PREFIX ?= /usr/local
DESTDIR ?=
# What `make package` makes, and for which processors.
DIST := dist
# Another processor than this machine's needs its C cross compiler, and is left out without one.
HOST_ARCH = $(shell $(GO) env GOHOSTARCH)
CROSS_amd64 := x86_64-linux-gnu-gcc
CROSS_arm64 := aarch64-linux-gnu-gcc
KNOWN_ARCHES := amd64 arm64
BUILDABLE_ARCHES = $(foreach arch,$(KNOWN_ARCHES),$(if $(or $(filter $(arch),$(HOST_ARCH)),$(shell command -v $(CROSS_$(arch)))),$(arch)))
PACKAGE_ARCHES ?= $(BUILDABLE_ARCHES)
# The release number is in node/version.go. 1.2.3-dev becomes 1.2.3~dev.TIME, which sorts before 1.2.3.
COMMIT_TIME := $(shell git log -1 --format=%ct 2>/dev/null || echo 0)
ifndef VERSION
VERSION := $(subst -dev,~dev.$(shell date -u -d @$(COMMIT_TIME) +%Y%m%d.%H%M%S),$(shell sed -n 's/^const Version = "\(.*\)"$$/\1/p' node/version.go))
endif
export VERSION
# The C library of the oldest Debian that is supported, 12, on which packages are made. Hardware tokens need one.
GLIBC := 2.34
NFPM_VERSION := 2.47.0
CYCLONEDX_VERSION := 1.10.0
TOOLS = $(or $(shell $(GO) env GOBIN),$(shell $(GO) env GOPATH)/bin)

.PHONY: install
# Without DESTDIR it also creates the user of the service.
install: | $(BIN) ## Install what `make build` made into PREFIX (/usr/local) below DESTDIR.
	@$(MAKE) --no-print-directory stage PROGRAM=$(BIN)
	@if [ -z "$(DESTDIR)" ] && [ "$$(id -u)" = 0 ]; then sh deploy/package/prepare.sh; fi

$(BIN):
	$(MAKE) build

# Each destination has its own, since two parts of the release check stage at once.
PACKAGE_FILES = bin/package-files-$(firstword $(shell cksum <<<'$(DESTDIR)'))

# Puts PROGRAM, and what the one of this machine writes about itself, in their places.
.PHONY: stage
stage:
	rm -rf $(PACKAGE_FILES)
	$(BIN) package-files $(PACKAGE_FILES) --date "$$(date -u -d @$(COMMIT_TIME) +%F)"
	gzip -9n $(PACKAGE_FILES)/man/*
	install -Dm 755 $(PROGRAM) $(DESTDIR)$(PREFIX)/bin/cadastre
	install -Dm 644 -t $(DESTDIR)$(PREFIX)/share/man/man1 $(PACKAGE_FILES)/man/*
	install -Dm 644 $(PACKAGE_FILES)/completion/cadastre.bash $(DESTDIR)$(PREFIX)/share/bash-completion/completions/cadastre
	install -Dm 644 $(PACKAGE_FILES)/completion/_cadastre $(DESTDIR)$(PREFIX)/share/zsh/site-functions/_cadastre
	install -Dm 644 $(PACKAGE_FILES)/completion/cadastre.fish $(DESTDIR)$(PREFIX)/share/fish/vendor_completions.d/cadastre.fish
	install -Dm 644 -t $(DESTDIR)$(PREFIX)/share/doc/cadastre $(PACKAGE_FILES)/node.toml README.md CHANGELOG.md ARCHITECTURE.md CONTRIBUTING.md
	find docs -type f | while read -r file; do install -Dm 644 $$file $(DESTDIR)$(PREFIX)/share/doc/cadastre/$$file || exit; done
	install -Dm 644 -t $(DESTDIR)$(PREFIX)/share/cadastre deploy/prometheus/cadastre.rules.yml deploy/grafana/cadastre.json
	install -Dm 755 -t $(DESTDIR)$(PREFIX)/share/cadastre deploy/package/prepare.sh
	install -Dm 644 -t $(DESTDIR)$(PREFIX)/share/cadastre/knot deploy/knot/validator.conf deploy/knot/signer.conf
	install -Dm 644 -t $(DESTDIR)$(PREFIX)/share/cadastre/bird deploy/bird/bird.conf
	install -Dm 755 -t $(DESTDIR)$(PREFIX)/share/cadastre/bird deploy/bird/anycast-check
	sed 's#/usr/share/#$(PREFIX)/share/#' deploy/bird/cadastre-anycast.service > $(DESTDIR)$(PREFIX)/share/cadastre/bird/cadastre-anycast.service
	chmod 644 $(DESTDIR)$(PREFIX)/share/cadastre/bird/cadastre-anycast.service
	install -d $(DESTDIR)$(PREFIX)/lib/systemd/system
	sed 's#/usr/bin/cadastre#$(PREFIX)/bin/cadastre#' deploy/systemd/cadastre.service > $(DESTDIR)$(PREFIX)/lib/systemd/system/cadastre.service
	chmod 644 $(DESTDIR)$(PREFIX)/lib/systemd/system/cadastre.service
	rm -r $(PACKAGE_FILES)

.PHONY: package-tools
package-tools:
	@[ -x $(TOOLS)/nfpm ] && $(GO) version -m $(TOOLS)/nfpm | grep -q "nfpm/v2.*v$(NFPM_VERSION)" || $(COMPILE) install github.com/goreleaser/nfpm/v2/cmd/nfpm@v$(NFPM_VERSION)
	@[ -x $(TOOLS)/cyclonedx-gomod ] && $(GO) version -m $(TOOLS)/cyclonedx-gomod | grep -q "cyclonedx-gomod.*v$(CYCLONEDX_VERSION)" || $(COMPILE) install github.com/CycloneDX/cyclonedx-gomod/cmd/cyclonedx-gomod@v$(CYCLONEDX_VERSION)

# Says what will be built, or fails, before anything takes time.
.PHONY: package-check
package-check:
	@$(foreach arch,$(filter-out $(BUILDABLE_ARCHES),$(KNOWN_ARCHES)),echo "NOTE: no package for $(arch), because $(CROSS_$(arch)) is not installed (Debian: gcc-$(subst _,-,$(CROSS_$(arch):-gcc=)))";)
	@$(if $(filter-out $(BUILDABLE_ARCHES),$(PACKAGE_ARCHES)),echo "PACKAGE_ARCHES=$(PACKAGE_ARCHES): this machine can build only for $(strip $(BUILDABLE_ARCHES))"; exit 1)
	@[ -e .git ] || echo "NOTE: outside a Git clone the binary does not record its commit, so these packages differ from those of a clone"
	@echo "Building Cadastre $(VERSION) for $(strip $(PACKAGE_ARCHES))."

.PHONY: package
package: package-check build package-tools ## Make Debian packages, tarballs, bills of materials and checksums in dist/, the same for everybody with the same Go and gcc.
	rm -rf $(DIST)
	@set -e; for arch in $(PACKAGE_ARCHES); do $(MAKE) --no-print-directory package-$$arch; done
	cd $(DIST) && rm -r stage && sha256sum -- * > SHA256SUMS && cat SHA256SUMS

.PHONY: package-amd64 package-arm64
package-amd64 package-arm64: package-%:
	@set -e; $(if $(filter $*,$(HOST_ARCH)),,export CC=$(CROSS_$*);) \
	export GOOS=linux GOARCH=$* CGO_ENABLED=1 GOFLAGS=; \
	$(COMPILE) build $(BUILD_FLAGS) -o $(DIST)/stage/$*/cadastre ./cmd/cadastre
	$(MAKE) --no-print-directory package-files ARCH=$* STAGE=$(DIST)/stage/$* NAME=cadastre-$(VERSION)-linux-$*

.PHONY: package-files
package-files:
	$(MAKE) --no-print-directory stage PROGRAM=$(STAGE)/cadastre DESTDIR=$(STAGE)/deb PREFIX=/usr
	$(MAKE) --no-print-directory stage PROGRAM=$(STAGE)/cadastre DESTDIR=$(STAGE)/tar PREFIX=/usr/local
	GO=$(GO) sh deploy/package/notices.sh $(STAGE)/cadastre > $(STAGE)/THIRD-PARTY-NOTICES
	install -m 644 $(STAGE)/THIRD-PARTY-NOTICES $(STAGE)/deb/usr/share/doc/cadastre/
	install -m 644 $(STAGE)/THIRD-PARTY-NOTICES $(STAGE)/tar/usr/local/share/doc/cadastre/
	mv $(STAGE)/tar/usr/local $(STAGE)/$(NAME)
	find $(STAGE) -exec touch --no-dereference --date=@$(COMMIT_TIME) {} +
	SOURCE_DATE_EPOCH=$(COMMIT_TIME) VERSION='$(VERSION)' ARCH=$(ARCH) STAGE=$(STAGE)/deb GLIBC=$(GLIBC) \
	  $(TOOLS)/nfpm package --config deploy/package/nfpm.yaml --packager deb --target $(DIST)/cadastre_$(VERSION)_$(ARCH).deb
	tar --create --sort=name --owner=0 --group=0 --numeric-owner --mtime=@$(COMMIT_TIME) --directory=$(STAGE) $(NAME) | gzip -9n > $(DIST)/$(NAME).tar.gz
	$(TOOLS)/cyclonedx-gomod bin -json -std -noserial -notimestamp -version '$(VERSION)' -output $(DIST)/$(NAME).cdx.json $(STAGE)/cadastre

# A clean Debian of the oldest release that is supported; kept for the next run.
DEBIAN_ROOT := bin/debian-12.tar
# The same with the tools that Go's container image has beside Go.
BUILDER_ROOT := bin/debian-12-builder.tar
# The same as a rented machine has it.
SYSTEMD_ROOT := bin/debian-12-systemd.tar

$(SYSTEMD_ROOT): DEBIAN_EXTRA := ,systemd-sysv,systemd-resolved,dbus,openssh-server,sudo,iproute2,ca-certificates,bind9-dnsutils
$(BUILDER_ROOT): DEBIAN_EXTRA := ,gcc,libc6-dev,make,git
$(DEBIAN_ROOT) $(BUILDER_ROOT) $(SYSTEMD_ROOT):
	@command -v mmdebstrap >/dev/null || { echo "mmdebstrap is missing (Debian: mmdebstrap)"; exit 1; }
	mkdir -p $(@D)
	mmdebstrap --variant=apt --include=passwd$(DEBIAN_EXTRA) --hook-dir=/usr/share/mmdebstrap/hooks/merged-usr --dpkgopt=force-unsafe-io bookworm $@ || { rm -f $@; exit 1; }

# What runs so sees no network but loopback, and all that it starts ends with it.
ISOLATED := unshare --net --pid --fork --mount-proc sh -c 'ip link set lo up && "$$@"' sh

.PHONY: package-test
package-test: $(DEBIAN_ROOT) ## Type the manual's first commands into a clean Debian, with the package and after `make install`, and make it twice; as root, some minutes.
	$(MAKE) package PACKAGE_ARCHES=$$($(GO) env GOARCH)
	rm -rf bin/installed && $(MAKE) install DESTDIR=bin/installed
	$(GO) mod download
	$(ISOLATED) $(MAKE) --no-print-directory run-package-tests
	rm -rf bin/clone && git clone -q . bin/clone && cd bin/clone && GOBIN="$$PWD" $(GO) install ./cmd/cadastre && ./cadastre demo
	@if [ ! -e .git ]; then echo "SKIPPED: packages are compared with those of a clone; this is none"; $(if $(STRICT),exit 1;) else \
	  $(MAKE) -C bin/clone package PACKAGE_ARCHES=$$($(GO) env GOARCH) && cmp $(DIST)/SHA256SUMS bin/clone/$(DIST)/SHA256SUMS || \
	  { echo "a clone gives other packages, as it must while there are changes that are not committed"; exit 1; }; fi
	rm -rf bin/clone bin/installed

.PHONY: run-package-tests
run-package-tests: test-program
	@$(call go-test,-count 1 -run '^Test(Package|Installed)$$' ./test/e2e,CADASTRE_PACKAGE_ROOT="$(CURDIR)/$(DEBIAN_ROOT)" \
	  CADASTRE_PACKAGE_FILE="$$(ls "$(CURDIR)"/$(DIST)/*.deb)" CADASTRE_PACKAGE_INSTALLED="$(CURDIR)/bin/installed/.")

.PHONY: test-systemd
test-systemd: $(SYSTEMD_ROOT) test-program package-tools ## Follow the guides under real systemd and sshd, also behind NAT: set-up, settings, a new machine and an upgrade; as root.
	@$(call go-test,-count 1 -run '^TestUnderSystemd$$' ./test/systemd,CADASTRE_TEST_DEBIAN="$(CURDIR)/$(SYSTEMD_ROOT)" PATH="$(TOOLS):$$PATH")

.PHONY: test-container
test-container: $(DEBIAN_ROOT) $(BUILDER_ROOT) ## Build the container image on base images made here, and run the demo and a node in it; as root.
	$(GO) mod download
	$(ISOLATED) deploy/container/test.sh $(DEBIAN_ROOT) $(BUILDER_ROOT)
