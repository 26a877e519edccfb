# A second run changes nothing, and a reinstalled first node founds no second registry.
set -x
cp n1.node founding.node
cadastre audit --json > before
cadastre setup -f registry.toml | grep 'The values that the file sets are in force'
cadastre audit --json | cmp - before
grep -q 'cadastre setup' before
ssh root@10.53.0.2 'cp /etc/cadastre/node.toml before'
ssh root@10.53.0.2 cadastre setup --from - --start < n2.node | grep 'with the values that the file sets'
ssh root@10.53.0.2 'cmp /etc/cadastre/node.toml before'

refused() { if ssh "root@10.53.0.$1" "cadastre setup --from - $2" < "$3" 2> reason; then return 1; fi; grep "$4" reason; }
refused 1 '--dir /root/reinstalled' founding.node 'would found a second one'
refused 1 '--dir /root/reinstalled' n1.node 'n1 is a member of the cluster'
refused 2 '--dir /root/reinstalled' founding.node 'whose address 10.53.0.1 this machine does not have'
sed 's/"expires": "[0-9]*/"expires": "2020/' founding.node > expired.node
refused 1 '--dir /root/reinstalled' expired.node 'the file expired'
[ "$(date -d "$(grep '"expires"' founding.node | cut -d '"' -f 4)" +%s)" -le "$(date -d '1 hour' +%s)" ]
sed "s/^name = .*/name = 'exampel'/" registry.toml | (! cadastre setup -f - 2> reason)
grep 'the cluster has example; nothing was changed' reason
refused 2 '' n1.node 'this machine has node n2'
for i in 1 2 3; do ssh root@10.53.0.$i '[ ! -e reinstalled ] && [ -z "$(find /etc/cadastre /var/lib/cadastre -name ca.key -o -name admin.key)" ]'; done
