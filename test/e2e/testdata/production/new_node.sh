# One more line in the file adds a node. A changed node setting is reported, and stays as it is.
set -x
sed -i -e "/^nodes.n3/a nodes.n4 = ['10.53.0.4']" -e 's/ops@registry/night@registry/; s/epp.registry/epp2.registry/' -e 's/^terms_days = 14/terms_days = 30/' registry.toml
cadastre setup -f registry.toml > report
grep 'billing.terms_days: 30 in the file, 14 in force' report
grep 'no name server has the addresses of node n4' report
ssh root@10.53.0.4 apt install
eval "$(grep '^  ssh .* --start ' report)" > joined
grep 'Node n4 .* is running' joined
grep /etc/cadastre/seal.key joined # its own, which a restore by hand needs
cadastre cluster members | grep n4
dig @10.53.0.4 bakker.example NS +norecurse +noall +authority | grep ns2.hoster.test
ssh root@10.53.0.3 cadastre setup --from - < n3.node > report
grep -F "mail.operators: ['night@registry.test'] in the file, ['ops@registry.test'] on this node" report
grep 'certificate lacks epp2.registry.test' report
ssh root@10.53.0.3 grep ops@registry.test /etc/cadastre/node.toml

# A node that keeps its configuration but not its data, as after a restore, joins by the same commands.
ssh root@10.53.0.4 'pid=$(cat $MACHINE/node.pid); kill $pid; tail --pid $pid -s 0.05 -f /dev/null; rm $MACHINE/node.pid; mv /var/lib/cadastre/state{,.old}'
cadastre cluster remove n4
(! ssh root@10.53.0.4 cadastre setup --from - < n4.node 2> reason)
grep "from before the node's removal: run \"cadastre setup -f\"" reason
cadastre setup -f registry.toml
ssh root@10.53.0.4 cadastre setup --from - --start < n4.node | grep 'Node n4 .* is running'
dig @10.53.0.4 bakker.example NS +norecurse +noall +authority | grep ns2.hoster.test
