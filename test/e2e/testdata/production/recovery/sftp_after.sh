soon status_lacks 'backup verify'
refused 'the drill has failed' cadastre backup verify --recover registry.recovery --temp-dir /dev/null
soon status_has 'failed its last'
cadastre registrar create charlie --tld example --currency EUR --password-file /run/world/password
await_copy
before=$(date -u +%FT%T.%NZ)
refused 'is not the host_key' cadastre backup verify --recover registry.recovery --storage-host-key "$(cat backup-login.pub)"
cadastre backup verify --recover registry.recovery --before $before | grep 'does not count this drill'
register 1 mistake.example
cadastre registrar set charlie --state disabled
cadastre contact erase jane --reason 'her request' --yes
ssh 10.53.0.1 "openssl rand -hex 32 | install -o cadastre -m 600 /dev/stdin /etc/hook.key
	printf '[webhooks]\nkey_file = \"/etc/hook.key\"\n' >> /etc/cadastre/node.toml; cat /etc/hook.key" > /run/world/hook.key
await_copy

# The workstation alone comes back beside the running node.
new_workstation
refused 'node n1 still answers' cadastre setup --recover registry.recovery --yes
cadastre setup --recover registry.recovery --workstation-only
cadastre setup -f registry.toml
cadastre cluster members
rm registry.recovery ~/.config/cadastre/ca/registry.recovery
refused 'put your copy into the working directory' cadastre setup -f registry.toml

stop 1
soon bash -c '! pgrep -u depot' # the server has finished the node's last request
new_workstation
stored=$(ls -lR --full-time /run/storage/backups | sha256sum)
cadastre backup verify --recover registry.recovery | grep 'No node was told'
refused 'Bring the registry back?' cadastre setup --recover registry.recovery <<< n
cadastre setup --recover registry.recovery --yes --dry-run
[ "$(ls -A)" = registry.recovery ]
cadastre setup --recover registry.recovery --before $before --nodes '10.53.0.2 10.53.0.1' <<< y
grep -c AGE-SECRET-KEY n1.node | grep -x 0
ssh 10.53.0.2 apt install
set_up n1 2
set_up n1 2 # as after an interruption
refused 'needs an empty machine' set_up n2 1
wipe 1
set_up n2 1

soon epp 2 info domain kept.example
refused 2303 epp 2 info domain mistake.example
require_erased
signs_anew 2
cadastre lost list | grep mistake.example
soon status_has 'are kept for their registrars'
cadastre lost release mistake.example --reason 'it was the mistake'
soon status_has 'cadastre lost admit'
cadastre registrar show charlie | grep 'held after a restore'
cadastre lost admit charlie --reason 'it was disabled by mistake'
cadastre lost list | grep 'no name is kept'
ssh 10.53.0.2 cat /etc/cadastre/node-files/etc/hook.key | cmp - /run/world/hook.key
ssh 10.53.0.1 '! grep hook.key /etc/cadastre/node.toml' # the edit was that of n1 alone

# Neither the drill nor the restored registry has touched the storage.
soon status_has 'none are sent away after a restore'
[ "$(ls -lR --full-time /run/storage/backups | sha256sum)" = "$stored" ]
cadastre backup verify --recover registry.recovery | grep 'does not count this drill'
cmp registry.recovery /run/safe/registry.recovery
cadastre outbox resume
await_copy
soon status_lacks 'none are sent away'
cadastre backup verify --recover /run/safe/registry.recovery | grep 'next drill in a year'

cadastre setup -f registry.toml --new-recovery-key
refused 'this copy restores, but later ones may not' cadastre backup verify --recover registry.recovery
status_has 'has had no drill'

# Backups stop silently only if the file says that this is meant.
sed -i -E '/^(node\.)?backup[ .]|^\[node.backup\]/d; /^(destination|login_file|host_key|interval) = /d' registry.toml
cadastre setup -f registry.toml 2>&1 | grep 'They stop if you apply it'
for machine in 2 1; do
	ssh 10.53.0.$machine cadastre setup --from - --apply < n$((3 - machine)).node
	stop $machine
	ssh 10.53.0.$machine systemctl enable --now cadastre
done
soon status_has 'no voter that answers has a destination'
for machine in 2 1; do
	ssh 10.53.0.$machine "sed -i '/^\[backup\]/a destination_removed = true' /etc/cadastre/node.toml; systemctl reload cadastre"
done
is_quiet() { cadastre status > /run/world/status || true; grep '2 of 2 voters\|1 of 1 voters' /run/world/status && ! grep 'has a destination' /run/world/status; }
soon is_quiet
