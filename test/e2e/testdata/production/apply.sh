# The file changes the settings of a running node, keeps edits by hand, and refuses what is wrong or old.
set -x
node() { ssh 10.53.0.1 "$@"; }
has() { node cat "/etc/cadastre/$1" | grep -- "$2"; }
sums() { node 'find /etc/cadastre -type f | sort | xargs sha256sum'; }
way=/var/lib/cadastre/first
describe() {
	printf '%s\n' "nodes.n1 = ['10.53.0.1']" "tld.name = 'example'" '[node]' "mail = { dir = '$way', from = 'a@registry.test' }" "$@" > registry.toml
	cadastre setup -f registry.toml > /dev/null
}
apply() { node cadastre setup --from - --apply "$@" < n1.node > report 2>&1 || { cat report; false; }; }
refused() {
	sums > before
	if apply; then return 1; fi
	grep -- "$1.*nothing was changed" report
	sums | cmp - before
}
key="dns.tsig = [{ name = 'k', secret_file = 'secrets/tsig' }]"
rule="dns.transfer = [{ key = 'k' }]"
transfers() { until dig @10.53.0.1 -y "hmac-sha256:k:$(cat secrets/tsig)" example AXFR | grep 'XFR size'; do sleep 0.2; done; }
new_secret() { head -c 32 /dev/urandom | base64 > secrets/tsig; }

describe "site = 'Arnhem'" "dns.nsid = 'one'"
node apt install
node cadastre setup --from - --start < n1.node
node "sed -i s/Arnhem/Breda/ /etc/cadastre/node.toml"

mkdir secrets
echo 'not a secret!' > secrets/tsig
describe "site = 'Arnhem'" "$key" "$rule"
refused 'secrets/tsig does not hold base64'
new_secret
describe "site = 'Arnhem'" "$key" "$rule"
apply
grep "site: 'Arnhem' in the file, 'Breda' on this node (edited by hand)" report
[ "$(sed '1,/need a restart/d' report | xargs)" = dns.nsid ]
has node.toml Breda
has node.toml.previous nsid
(! has node.toml nsid)
transfers

# Both sides have changed.
new_secret
describe "site = 'Delft'" "$key" "$rule"
refused '--overwrite site'
apply --keep site
transfers
apply
has node.toml Breda
grep -A1 'need a restart' report | grep dns.nsid
apply --overwrite site
has node.toml Delft

expires() { sed -i "s/\"expires\": \"[^\"]*/\"expires\": \"$(date -u -d "$1" +%FT%TZ)/" n1.node; }
expires '2 hours'
refused 'the file is older'
expires yesterday
refused 'the file expired'
cp secrets/tsig seal.key
describe "${key/secrets\/tsig/seal.key}"
refused "seal.key is one of the node's own files"

# A secret goes with the last setting that names it, and the node's identity never changes.
node "sed -i s/10.53.0.1:7946/n1.test:7946/ /etc/cadastre/node.toml"
describe
apply --keep dns.tsig --overwrite raft.advertise
has node.toml n1.test:7946
has secrets/tsig =
describe "$key"
apply
describe
apply
has secrets/tsig = # since a restart is due

# Mail takes another way without a restart.
way=/var/lib/cadastre/second
describe
apply
until cadastre mail test ops@registry.test | grep $way; do sleep 0.2; done

# The node learns the host name of EPP, which its certificate lacks, and whom to tell, without a restart.
describe
sed -i "1i epp_host = 'epp.registry.test'" registry.toml
sed -i "s/from = /operators = ['ops@registry.test'], &/" registry.toml
cadastre setup -f registry.toml > /dev/null
apply
[ "$(sed '1,/need a restart/d' report | grep -c 'epp.host\|mail.operators')" = 0 ]
until { cadastre status || true; } | grep -A1 'lacks the name epp.registry.test' | grep -- '--host .*epp.registry.test'; do sleep 1; done
{ cadastre status || true; } | (! grep 'no node mails')

# A new workstation has only the CA.
rm -r ~/.config/cadastre/{operator,contexts.toml}
describe
cadastre tld show example > /dev/null

# A login that may not add a node gives way to the one beside the CA.
cadastre person set admin --role keeper
cadastre person set viewer --role viewer
cadastre ca operator viewer --dir ~/.config/cadastre/ca --out viewer
sed "1i nodes.n7 = ['10.53.0.7']" registry.toml > larger.toml
CADASTRE_CERT=viewer/viewer.crt CADASTRE_KEY=viewer/viewer.key cadastre setup -f larger.toml 2>&1 | grep 'login of viewer is not enough'
rm n7.node
cadastre person set bob --role keeper

# A successor needs nothing of the first administrator.
cadastre ca operator bob --dir ~/.config/cadastre/ca --out ~/.config/cadastre/operator
sed -i s/admin/bob/ ~/.config/cadastre/contexts.toml
cadastre operator revoke admin --reason left
cadastre setup -f registry.toml 2>&1 | grep 'Renewed the login of bob'

node 'pid=$(cat $MACHINE/node.pid); kill $pid; tail --pid $pid -s 0.05 -f /dev/null'
apply
node '[ ! -e /etc/cadastre/secrets/tsig ]'
