# Three voters send their backups to OpenSSH's server. The recovery file, the storage and the parent's DS record go to $kept.
make_sftp_keys
start_sftp
describe_registry '10.53.0.1 10.53.0.2 10.53.0.3' --backup 'sftp://depot@10.53.0.9/~/backups' --backup-host-key "$(cat /run/storage/host.pub)"
sed -i "s/interval = '1s' }/interval = '3s' }/" registry.toml
openssl rand -hex 32 > hook.key
echo "webhooks.key_file = 'hook.key'" >> registry.toml
cadastre setup -f registry.toml
for n in 1 2 3; do
	ssh 10.53.0.$n apt install
	set_up n$n $n
done
soon status_has '3 of 3 voters are up'

# A file that is applied later is only in the copies, and not in the recovery file.
mkdir secrets
openssl rand -base64 32 > secrets/tsig
echo "dns.tsig = [{ name = 'nodes.example', secret_file = 'secrets/tsig' }]" >> registry.toml
cadastre setup -f registry.toml
for n in 1 2 3; do ssh 10.53.0.$n cadastre setup --from - --apply < n$n.node; done
cp secrets/tsig $kept/applied-later

# One voter has a setting of its own.
stop 2
ssh 10.53.0.2 "sed -i '1i site = \"Vaduz\"' /etc/cadastre/node.toml; systemctl enable --now cadastre"
soon status_has '3 of 3 voters are up'

# The erasure comes after a copy that has the person.
add_registrar
register 1 kept.example
soon tell_parent
await_copy
date -u +%FT%T.%NZ > $kept/before-erasure
cadastre contact erase jane --reason 'her request' --yes
register 1 later.example
await_copy
for n in 1 2 3; do stop $n; done
soon bash -c '! pgrep -u depot'

cp registry.recovery $kept
cadastre backup verify --recover registry.recovery --json > $kept/drill.json
sed -E 's/.*static-ds ([0-9 ]+) "(\w+)".*/example. IN DS \1 \2/' /run/world/anchor > $kept/parent.ds
tar -cJf $kept/storage.tar.xz --owner=0 --group=0 -C /run storage
