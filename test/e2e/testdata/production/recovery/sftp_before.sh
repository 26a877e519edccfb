# Starts OpenSSH's server and a registry of one node that sends its backups there.
make_sftp_keys
start_sftp

describe_registry 10.53.0.1 --backup 'sftp://depot@10.53.0.9/~/backups' --backup-host-key "$(cat /run/storage/host.pub)"
cadastre setup -f registry.toml
cp registry.recovery /run/safe
refused 'has no complete copy' cadastre backup verify --recover registry.recovery
ssh 10.53.0.1 apt install
set_up n1 1
ssh 10.53.0.1 '! grep -r AGE-SECRET-KEY /etc/cadastre /var/lib/cadastre'

# Storage that hangs holds up no command.
kill -STOP $(cat /run/sshd.pid)
add_registrar
register 1 kept.example
kill -CONT $(cat /run/sshd.pid)
soon tell_parent
await_copy
exports() { ssh 10.53.0.1 curl -sS --max-time 20 http://127.0.0.1:9153/metrics | grep "^cadastre_backup_offsite_$1"; }
soon exports 'state_seconds [1-9]'
soon exports 'failed 0'
soon status_has 'cadastre backup verify --recover registry.recovery$'
