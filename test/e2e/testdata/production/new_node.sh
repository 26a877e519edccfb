# One more line in the file adds a node. A changed node setting is reported, and stays as it is.
set -x
sed -i -e "/^nodes.n3/a nodes.n4 = ['10.53.0.4']" -e 's/ops@registry/night@registry/' -e 's/^terms_days = 14/terms_days = 30/' registry.toml
cadastre setup -f registry.toml > report
grep 'billing.terms_days: 30 in the file, 14 in force' report
ssh root@10.53.0.4 apt install
eval "$(grep '^  ssh ' report)" | grep 'Node n4 .* is running'
cadastre cluster members | grep n4
dig @10.53.0.4 bakker.example NS +norecurse +noall +authority | grep ns2.hoster.test
ssh root@10.53.0.3 cadastre setup --from - < n3.node | grep -F "mail.operators: ['night@registry.test'] in the file, ['ops@registry.test'] on this node"
ssh root@10.53.0.3 grep ops@registry.test /etc/cadastre/node.toml
