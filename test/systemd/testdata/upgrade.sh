# Ann upgrades three nodes that the previous release has set up, and then changes their settings by the file.
. ./machines.sh
mkdir $lab/sources
git -C "$repository" archive "$OLD_COMMIT" | tar -x -C $lab/sources
pack $lab/sources "$OLD_PROGRAM" old
pack "$repository" "$PROGRAM" new
for n in 9 1 2 3; do rent $n old; done
describe_registry
desk "$(guide getting-started/production 'Prepare the cluster')"
desk "$(guide getting-started/production 'Set up the nodes')"
eventually is_whole
desk 'cadastre tld set example renew_price=14.00 --yes; cadastre backup --out before.backup'

for n in 9 1 2 3; do bring $n new; done
on 1 "$(guide operators/upgrade 'Before you begin')"
on 2 'sudo sh -c "rm -rf /var/lib/cadastre/backups/*.backup"'
on 2 "$(guide operators/upgrade 'Before you begin') --follow 3s"
shows 'a copy of node n2'
shows 'Upgrade one node at a time'

# She takes each way of the guide: the first for one node, and the second for all.
on 3 "$(guide operators/upgrade 'one node at a time')"
eventually is_whole
for n in 1 2 3; do on $n "$(guide operators/upgrade 'all nodes at once' 1)"; done
for n in 1 2 3; do on $n "$(guide operators/upgrade 'all nodes at once' 2)"; done
desk "$(guide operators/upgrade 'all nodes at once' 2 | grep apt)"
eventually is_whole
for n in 1 2 3; do serves "192.0.2.$n"; done
desk "$(guide operators/upgrade 'Raise the feature level' 1)"
shows 'feature level 12'
shows 'no problems'
desk "$(guide operators/upgrade 'Raise the feature level' 2)"
eventually desk 'cadastre cluster features | grep "feature level 13"'
desk 'cadastre ca renew'
desk 'cadastre check; cadastre tld show example | grep "^renew_price.*14.00"'

# Nodes that 0.5.0 has set up have no record of what setup wrote. Without one, replacing a value takes her word.
for n in 1 2 3; do on $n 'sudo rm /etc/cadastre/setup.json'; done
desk 'echo second-password > mail-password'
refused add_secondary
shows 'add --overwrite mail-password'
desk "$(guide operators/nodes "Change a node's settings" | sed 's/--apply/& --overwrite mail-password/')"
lacks 'need a restart|Kept as'
for n in 1 2 3; do eventually transfers $n; done

# The cluster knows the other addresses of the upgraded nodes.
desk "$(guide operators/nodes 'Remove a node')"
eventually desk 'cadastre tld show example | sed s/192.0.2.3/192.0.2.4/ > policy.toml; cadastre tld apply -f policy.toml --yes'
eventually status_has 'has the address 2001:db8::3'
