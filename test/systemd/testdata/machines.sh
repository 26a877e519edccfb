# What the stories share. Machine N has the public address 192.0.2.N, and 8 and 9 are workstations.
set -euo pipefail
repository=$(cd ../../.. && pwd)
lab=/run/lab
workstation=9
declare -A supervisor

mount -t tmpfs -o mode=755 none /run
mkdir -p $lab/debian
tar -xf "$CADASTRE_TEST_DEBIAN" -C $lab/debian
chroot $lab/debian sh -e <<'END'
useradd --create-home --shell /bin/bash ann
printf 'Defaults !fqdn, umask=0077\nann ALL=NOPASSWD: ALL\n' > /etc/sudoers.d/ann
install -d -m 700 /home/ann/.ssh
ssh-keygen -q -t ed25519 -N '' -f /home/ann/.ssh/id_ed25519
cp /home/ann/.ssh/id_ed25519.pub /home/ann/.ssh/authorized_keys
echo "* $(cat /etc/ssh/ssh_host_ed25519_key.pub)" > /etc/ssh/ssh_known_hosts
chown -R ann: /home/ann
echo 'APT::Get::Assume-Yes "true";' > /etc/apt/apt.conf.d/yes
echo machine > /etc/hostname
echo '127.0.0.1 localhost machine' > /etc/hosts
ln -sf ../run/systemd/resolve/stub-resolv.conf /etc/resolv.conf
truncate -s 0 /etc/machine-id
systemctl --quiet mask timers.target getty.target
END
ip link add internet up type bridge

show_logs() {
	for n in "${!supervisor[@]}"; do
		echo "The log of machine $n:"
		enter "$n" journalctl -n 25 --no-pager || tail "$lab/$n/console"
	done
}
trap '[ $? = 0 ] || show_logs' EXIT

# pack SOURCES PROGRAM NAME puts a built program into the package that those sources describe.
pack() (
	cd "$1"
	export STAGE=$lab/stage GLIBC=2.34 ARCH VERSION
	ARCH=$(dpkg --print-architecture)
	VERSION=$(sed -n 's/^const Version = "\(.*\)"$/\1/p' node/version.go | tr - '~')
	make --silent stage BIN="$2" PROGRAM="$2" DESTDIR=$STAGE PREFIX=/usr
	(cat deploy/package/nfpm.yaml; echo 'deb: {compression: none}') > $lab/nfpm.yaml
	nfpm package --config $lab/nfpm.yaml --packager deb --target "$lab/cadastre_$3.deb"
	rm -r $STAGE
)

# connect N NAMESPACE gives a network namespace the public addresses of machine N.
connect() {
	ip netns add "$2"
	ip link add "port$1" up master internet type veth peer name public netns "$2"
	ip -n "$2" -batch - <<-END
		link set public up
		address add 192.0.2.$1/24 dev public
		address add 2001:db8::$1/64 dev public nodad
	END
}

# connect_behind_nat N leaves those addresses to a router. The machine cannot reach them itself.
connect_behind_nat() {
	connect "$1" "router$1"
	ip netns add "machine$1"
	ip -n "router$1" -batch - <<-END
		link add private up type veth peer name private netns machine$1
		address add 10.0.0.1/24 dev private
		address add fd00::1/64 dev private nodad
	END
	ip -n "machine$1" -batch - <<-END
		link set private up
		address add 10.0.0.2/24 dev private
		address add fd00::2/64 dev private nodad
		route add default via 10.0.0.1
	END
	ip -n "machine$1" -6 route add default via fd00::1
	ip netns exec "router$1" sysctl -q net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
	ip netns exec "router$1" nft -f - <<-END
		add table inet router
		add chain inet router inward { type nat hook prerouting priority -100; }
		add rule inet router inward iif public dnat ip to 10.0.0.2
		add rule inet router inward iif public dnat ip6 to fd00::2
		add chain inet router outward { type nat hook postrouting priority 100; }
		add rule inet router outward oif public masquerade
	END
}

# close_port N PORT drops what other machines send there, until open_ports N.
close_port() {
	ip netns exec "machine$1" nft -f - <<-END
		add table inet firewall
		add chain inet firewall input { type filter hook input priority 0; }
		add rule inet firewall input iif != lo tcp dport $2 drop
	END
}
open_ports() { ip netns exec "machine$1" nft delete table inet firewall; }

# rent N PACKAGE [nat] starts a new machine, and installs a package as the guide does.
rent() {
	if [ "${3:-}" = nat ]; then connect_behind_nat "$1"; else connect "$1" "machine$1"; fi
	ip -n "machine$1" link set lo up
	mkdir -p "$lab/$1"/{changes,work,disk}
	mount -t overlay -o "lowerdir=$lab/debian,upperdir=$lab/$1/changes,workdir=$lab/$1/work" none "$lab/$1/disk"
	power_on "$1"
	bring "$1" "$2"
	on "$1" "$(guide getting-started/production 'Your first production registry')" > /dev/null
}

home() { echo "$lab/$1/disk/home/ann"; }

# bring N PACKAGE makes it the only one in the user's directory.
bring() {
	rm -f "$(home "$1")"/*.deb
	cp "$lab/cadastre_$2.deb" "$(home "$1")"
}

power_on() {
	(
		for group in $CONTROL_GROUPS; do
			mkdir "$group/$BASHPID"
			echo 0 > "$group/$BASHPID/cgroup.procs"
		done
		exec systemd-nspawn --boot --directory "$lab/$1/disk" --machine "machine$1" --keep-unit --register no \
			--network-namespace-path "/run/netns/machine$1" --resolv-conf off --link-journal no --console pipe
	) > "$lab/$1/console" 2>&1 < /dev/null &
	supervisor[$1]=$!
	eventually enter "$1" sh -c 'systemctl is-active ssh && systemctl is-active systemd-resolved'
}

systemd_of() { pgrep --parent "${supervisor[$1]}" --exact systemd; }

power_off() {
	kill -KILL "$(systemd_of "$1")"
	wait "${supervisor[$1]}" || true
	unset "supervisor[$1]"
}

enter() { nsenter --target "$(systemd_of "$1")" --all --root --wd env -i PATH=/usr/sbin:/usr/bin "${@:2}"; }

# on N COMMANDS runs them as the user ann, and keeps their output for "shows". "desk" does so on the workstation.
on() {
	echo "[$SECONDS s] machine $1\$ $2"
	enter "$1" setpriv --reuid ann --regid ann --init-groups env HOME=/home/ann bash -ec "cd; $2" < /dev/null 2>&1 | tee $lab/output
}
desk() { on $workstation "$1"; }

fail() { echo "FAILED: $*" >&2; exit 1; }
shows() { grep -qE -- "$1" $lab/output || fail "the output lacks: $1"; }
lacks() { ! grep -qE -- "$1" $lab/output || fail "the output has: $1"; }
refused() { ! "$@" || fail "this should have failed: $*"; }

eventually() {
	local end=$((SECONDS + 180))
	until "$@" > $lab/attempt 2>&1; do
		[ $SECONDS -lt $end ] || fail "waited in vain for $*: $(cat $lab/attempt)"
		sleep 1
	done
}

status_has() {
	desk 'cadastre status --json || true'
	grep -q -- "$1" $lab/output
}

is_whole() {
	desk 'cadastre status || true'
	grep -q 'survives the loss of 1' $lab/output
}

# serves ADDRESS succeeds if that name server has the signed zone.
serves() { desk "dig @$1 example SOA +dnssec +noall +answer | grep RRSIG"; }

# guide PAGE HEADING [N] prints the first, or Nth, block of commands or settings in a section of the manual.
guide() {
	awk -v heading="$2" -v wanted="${3:-1}" '
		/^ *```/ { inBlock = !inBlock; isWanted = inBlock && inSection && !/text/ && ++count == wanted; next }
		!inBlock && /^#/ { inSection = index($0, heading) }
		isWanted { print; found = 1 }
		END { if (!found) print "echo the manual lacks this block; false" }
	' "$repository/docs/$1.md"
}

# describe_registry writes the guide's file, without the services that only the Internet has.
describe_registry() {
	guide getting-started/production 'Describe the registry' | grep -vE '^(acme|backup)' > "$(home $workstation)/registry.toml"
	desk 'sudo chown ann registry.toml; echo first-password > mail-password'
}

# add_secondary lets the workstation transfer the zone, by the guides.
add_secondary() {
	guide operators/dns 'Feed a secondary' | sed 's/198.51.100/192.0.2/; s/\[\[dns/[[node.dns/' >> "$(home $workstation)/registry.toml"
	desk 'openssl rand -base64 32 > tsig.secret'
	desk "$(guide operators/nodes "Change a node's settings")"
}

transfers() { desk "dig @192.0.2.$1 -y hmac-sha256:secondaries.example:\$(cat tsig.secret) example AXFR | grep 'XFR size'"; }
