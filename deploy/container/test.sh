#!/usr/bin/env bash
# Runs the manual's commands for the container image, and the demo in that image. `make test-container` calls it in a network
# namespace of its own. Usage: test.sh DEBIAN_TARBALL BUILDER_TARBALL
#
# It needs no image registry: the two base images are made from the tarballs and from this machine's Go.
set -euo pipefail
cd "$(dirname "$0")/../.."

work=$(mktemp -d)
trap 'podman rm --all --force --time 0 >/dev/null; umount "$work/images/overlay" 2>/dev/null || true; rm -rf "$work"' EXIT

# podman keeps everything in the work directory, and lends Go and its caches to the build.
podman() {
  if [ "$1" = build ]; then
    set -- build --quiet --pull=never --isolation chroot --volume "$(go env GOROOT):/usr/local/go:ro" \
      --volume "$(go env GOMODCACHE):/go/pkg/mod:ro" --volume "$(go env GOCACHE):/root/.cache/go-build" "${@:2}"
  fi
  command podman --root "$work/images" --runroot "$work/run" --tmpdir "$work/tmp" --runtime runc --cgroup-manager cgroupfs --events-backend none "$@"
}

read -r builder base <<<"$(awk '$1 == "FROM" { printf "%s ", $2 }' deploy/container/Containerfile)"
podman import --quiet "$1" "$base"
podman import --quiet --change ENV=PATH=/usr/local/go/bin:/usr/sbin:/usr/bin --change ENV=GOPATH=/go --change ENV=GOPROXY=off "$2" "$builder"

eval "$(sed -n '/^podman build/,/^```/ { /^```/d; s/192\.0\.2\.1/127.0.0.1/; p }' docs/getting-started/install.md)"

# await repeats a command until it succeeds, for a minute at most.
await() {
  local deadline=$((SECONDS + 60))
  until "$@"; do
    if [ "$SECONDS" -gt "$deadline" ]; then
      podman logs cadastre
      echo "gave up waiting for: $*" >&2
      exit 1
    fi
    sleep 0.2
  done
}
has_signature() { dig @127.0.0.1 +dnssec +norecurse +time=1 +tries=1 example "$1" | grep -q "RRSIG.*$1"; }
has_refresh() { dig @127.0.0.1 +short +norecurse example SOA | grep -q " $1 "; }

# A changed SOA record can be signed only with the key from the secret.
await has_signature SOA
podman exec cadastre sed -i 's/^refresh_seconds = .*/refresh_seconds = 4321/' /etc/cadastre/example.toml
await podman exec cadastre cadastre tld apply --yes -f /etc/cadastre/example.toml
await has_refresh 4321
has_signature SOA
podman exec cadastre cadastre check
podman stop cadastre
test "$(podman inspect --type container --format '{{.State.ExitCode}}' cadastre)" = 0

podman run --rm --network none cadastre demo
