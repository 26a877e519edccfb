# Three voters whose settings change over time are lost, and come back with them. NSD follows two of them.
make_sftp_keys
start_sftp
describe_registry '10.53.0.1 10.53.0.2 10.53.0.3' --backup 'sftp://depot@10.53.0.9/~/backups' --backup-host-key "$(cat /run/storage/host.pub)"
sed -i "s/interval = '1s' }/interval = '3s' }/" registry.toml
cadastre setup -f registry.toml
mv registry.recovery /run/safe
for n in 1 2 3; do
	ssh 10.53.0.$n apt install
	set_up n$n $n
done
soon status_has '3 of 3 voters are up'
add_registrar

# The file changes, and the one in the safe grows old.
sed -i -e "1i epp_host = 'epp.nic.test'" -e "s/interval = '3s' }/interval = '3s', retain = '2160h' }/" registry.toml
openssl rand -hex 32 > hook.key
echo "webhooks.key_file = 'hook.key'" >> registry.toml
cadastre setup -f registry.toml
[ ! -e registry.recovery ]
cp registry.toml /run/world

# Two nodes feed the secondary. The third has a site, and a key of its own in the place of the shared one.
openssl rand -base64 32 > /run/world/tsig
for n in 1 2; do
	ssh 10.53.0.$n 'install -o cadastre -m 600 /run/world/tsig /etc/cadastre/tsig; cat >> /etc/cadastre/node.toml' <<-END
		[[dns.tsig]]
		name = 'nodes.example'
		secret_file = 'tsig'
		[[dns.transfer]]
		key = 'nodes.example'
		[[dns.secondary]]
		name = 'public'
		address = '10.53.0.9:53'
		key = 'nodes.example'
	END
done
ssh 10.53.0.3 "sed -i '1i site = \"Vaduz\"' /etc/cadastre/node.toml"
for n in 1 2 3; do ssh 10.53.0.$n cadastre setup --from - --apply < n$n.node; done
ssh 10.53.0.3 'openssl rand -hex 32 | install -o cadastre -m 600 /dev/stdin /etc/cadastre/hook.key'

cat > /run/world/nsd.conf <<-END
	server:
	  ip-address: 10.53.0.9
	  username: ""
	  zonesdir: /run/world
	  database: ""
	  pidfile: nsd.pid
	  logfile: nsd.log
	  xfrdfile: xfrd.state
	  xfrdir: /run/world
	  zonelistfile: zone.list
	remote-control:
	  control-enable: no
	key:
	  name: nodes.example
	  algorithm: hmac-sha256
	  secret: "$(cat /run/world/tsig)"
	zone:
	  name: example
	  allow-notify: 10.53.0.0/24 nodes.example
	  request-xfr: 10.53.0.1 nodes.example
	  request-xfr: 10.53.0.2 nodes.example
END
/usr/sbin/nsd -c /run/world/nsd.conf
soon tell_parent
soon validates 9 example SOA

# settings MACHINE prints the node's configuration in one form, and the files that it names.
settings() {
	ssh 10.53.0.$1 cat /etc/cadastre/node.toml | /usr/bin/python3 -c '
import json, sys, tomllib
print(json.dumps(tomllib.load(sys.stdin.buffer), sort_keys=True, indent=1))'
	ssh 10.53.0.$1 'cd /etc/cadastre; sha256sum hook.key backup-login $(ls | grep tsig)'
}
for n in 1 2 3; do settings $n > /run/world/settings$n; done
is_drilled() {
	cadastre backup verify --recover /run/safe/registry.recovery > /run/world/drill 2>&1 &&
		[ "$(grep -c '^  dns.secondary\|^  the file hook.key' /run/world/drill)" = 3 ]
}
soon is_drilled
for n in 1 2 3; do stop $n; wipe $n; done
soon bash -c '! pgrep -u depot'
new_workstation

cadastre setup --recover registry.recovery --yes --dry-run --exclude-node n3 2> /run/world/said
grep 'no edits by hand come back from node n3' /run/world/said
(! grep Vaduz /run/world/said)
cadastre setup --recover registry.recovery --yes 2> /run/world/said
grep "site = 'Vaduz'" /run/world/said
(! grep 'do not come back' /run/world/said)
cmp registry.toml /run/world/registry.toml
for n in 1 2 3; do
	set_up n$n $n
	settings $n | diff /run/world/settings$n -
done
soon status_has '3 of 3 voters are up'
signs_anew 3
soon validates 9 after.example DS

# The edits are still edits.
cadastre setup -f registry.toml
ssh 10.53.0.3 cadastre setup --from - --apply < n3.node | grep 'site: .*(edited by hand)'
settings 3 | diff /run/world/settings3 -
kill $(cat /run/world/nsd.pid)
