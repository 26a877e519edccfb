# What the stories of recovery share. Only /run/storage, the operator's /run/safe, and /run/world of the
# registrar and the parent outlast a disaster.
mkdir -p /run/storage /run/safe /run/world

# soon COMMAND... repeats a command until it succeeds, for three minutes at most.
soon() {
	local - end=$((SECONDS + 180))
	set +x
	until "$@" > /run/world/last 2>&1; do
		((SECONDS < end)) || { cat /run/world/last; cadastre status; return 1; }
		sleep 1
	done
}

# refused TEXT COMMAND... requires that a command fails with the text.
refused() {
	if "${@:2}" > /run/world/refusal 2>&1; then false; else grep -- "$1" /run/world/refusal; fi || { cat /run/world/refusal; return 1; }
}

status_has() { cadastre status | grep -- "$1"; }
status_lacks() { cadastre status > /run/world/status || true; grep 'Backups in' /run/world/status && ! grep -- "$1" /run/world/status; }
copied_until() { date -d "$(cadastre status --json | grep -oP '"state_at": ?"\K[^"]+' || echo @0)" +%s%3N; }
is_copied() { (($(copied_until) > $1)); }
await_copy() { soon is_copied "$(date +%s%3N)"; }

make_sftp_keys() {
	ssh-keygen -q -t ed25519 -N '' -C storage -f /run/storage/host
	ssh-keygen -q -t ed25519 -N '' -C registry -f backup-login
	cp backup-login.pub /run/storage/authorized
}

# start_sftp has OpenSSH serve /run/storage/backups at sftp://depot@10.53.0.9/~/backups.
start_sftp() {
	useradd --system --password '*' --home-dir /run/storage depot
	mkdir -p /run/storage/backups
	chown -R depot /run/storage/backups
	mkdir -m 755 /run/sshd
	/usr/sbin/sshd -f /dev/null -h /run/storage/host -o ListenAddress=10.53.0.9 -o StrictModes=no -o PasswordAuthentication=no \
		-o AuthorizedKeysFile=/run/storage/authorized -o 'Subsystem=sftp internal-sftp' -o ForceCommand=internal-sftp
	soon test -s /run/sshd.pid
}

# describe_registry NODES FLAGS... writes registry.toml, without the services that need other servers.
describe_registry() {
	cadastre init --tld example --country NL --name Registry --address 'Quay 1, 6811 AA, Arnhem' --email desk@registry.test \
		--registration-number 1 --tax-rate none --iban NL91ABNA0417164300 --price 1.00 --direct-price none --acme no \
		--relay 127.0.0.1:587 --nodes "$@"
	sed -i -e '/^\[node.mail/,$d; /^epp_host\|^portal\.\|^console\.\|^mail\./d' -e "/^backup = /s/ }/, interval = '1s' }/" registry.toml
	echo "autopilot.stable_for = '1s'" >> registry.toml
}

# set_up NODE MACHINE
set_up() { ssh 10.53.0.$2 cadastre setup --from - --start < $1.node; }
stop() { ssh 10.53.0.$1 'pid=$(cat $MACHINE/node.pid); kill -9 $pid || true; tail --pid $pid -s 0.05 -f /dev/null; rm $MACHINE/node.pid'; }
wipe() { ssh 10.53.0.$1 'rm -rf /etc/cadastre /var/lib/cadastre $MACHINE/credentials'; }
new_workstation() { find "${MACHINE:?}/root" -mindepth 1 -delete; cp /run/safe/registry.recovery .; }

add_registrar() {
	cadastre ca registrar bravo --dir ~/.config/cadastre/ca --out /run/world
	echo bravo-secret-1 > /run/world/password
	soon cadastre registrar create bravo --name Bravo --email epp@bravo.test --epp-cert /run/world/bravo.crt \
		--password-file /run/world/password --tld example --deposit 100000.00
	epp 1 create contact holder --name 'Henk Holder' --city Arnhem --cc NL --email henk@holder.test --street 'Markt 2' --voice +31.261234567
	epp 1 create contact jane --name 'Jane Forgotten' --city Arnhem --cc NL --email jane@forgotten.test
}

# epp MACHINE COMMAND...
epp() {
	cadastre epp "${@:2}" --addr 10.53.0.$1:700 --id bravo --password-file /run/world/password \
		--ca /run/world/ca.crt --cert /run/world/bravo.crt --key /run/world/bravo.key
}
register() { epp $1 create domain $2 --registrant holder; }

require_erased() {
	cadastre export --out tables --personal --reason 'a test'
	grep 'Henk Holder' tables/contacts.csv
	cat tables/*.csv | (! grep -i forgotten)
	cadastre history jane > tables/history
	(! grep -i forgotten tables/history)
}

tell_parent() {
	cadastre key ds example | sed -nE 's/^example\..*\sDS\s+([0-9]+ [0-9]+ [0-9]+) (\w+)$/trust-anchors { example. static-ds \1 "\2"; };/p' > /run/world/anchor
	[ -s /run/world/anchor ]
}

# validates MACHINE NAME TYPE has a resolver validate an answer from the parent's DS record.
validates() { delv @10.53.0.$1 -a /run/world/anchor +root=example $2 $3 | grep '^; fully validated'; }

# signs_anew MACHINE requires that a record from after the restore validates.
signs_anew() {
	epp $1 create host ns1.hoster.test
	epp $1 create host ns2.hoster.test
	epp $1 create domain after.example --registrant holder --ns ns1.hoster.test --ns ns2.hoster.test --ds "1 13 2 $(printf %064d 1)"
	soon validates $1 after.example DS
}

# s3 METHOD PATH [BODY [FLAGS...]] makes a request with the nodes' login.
s3() {
	curl -sS --fail-with-body --max-time 20 -X $1 "http://127.0.0.1:8333/$2" --aws-sigv4 aws:amz:us-east-1:s3 --user registry:storage-secret \
		-H "x-amz-content-sha256: $(printf %s "${3:-}" | sha256sum | cut -c -64)" ${3:+-H Content-Type:application/xml --data-binary "$3"} "${@:4}"
}

set -x
