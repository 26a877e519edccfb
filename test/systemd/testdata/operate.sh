# Ann sets up three rented machines, changes settings, replaces a machine, and gets a new workstation.
. ./machines.sh
pack "$repository" "$PROGRAM" new
rent 9 new
rent 1 new nat
rent 2 new
rent 3 new

# Set-up, with the mistakes of a first time.
describe_registry
desk "$(guide getting-started/production 'Prepare the cluster')"
set_up() { desk "$(guide getting-started/production 'Set up the nodes' | grep "n$1.node")"; }
refused desk 'ssh 192.0.2.1 cadastre setup --from - --start < n1.node'
shows 'with sudo'
set_up 1
shows 'listens at 10.0.0.2 and expects NAT'
shows 'DS.* 13 2 '

# blocked NODE MACHINE PORT: setup names a closed port long before its wait of two minutes would end.
blocked() {
	close_port "$2" "$3"
	local began=$SECONDS
	refused set_up "$1"
	shows "192.0.2.$2:$3.*firewall"
	[ $((SECONDS - began)) -lt 60 ] || fail 'the closed port was reported late'
	open_ports "$2"
}
blocked 2 1 7947
blocked 2 2 7946
blocked 2 1 7946
set_up 2
blocked 3 3 7947
close_port 3 7948
set_up 3
shows 'Warning: .*192.0.2.3:7948.*firewall'
open_ports 3
eventually is_whole
for address in 192.0.2.{1,2,3} 2001:db8::{1,2,3}; do eventually serves "$address"; done
desk "$(guide getting-started/production 'Log in')"
shows https://console.registry.test/

# A reload fails for a wrong setting, and the node runs on.
processes() { for n in 1 2 3; do enter $n systemctl show --property MainPID cadastre; done; }
before=$(processes)
on 2 'printf "[log]\nlevel = \"loud\"\n" | sudo tee -a /etc/cadastre/node.toml'
refused on 2 'sudo systemctl reload cadastre'
eventually on 2 'sudo journalctl -u cadastre | grep "log.level.*loud"'
on 2 'sudo sed -i s/loud/warn/ /etc/cadastre/node.toml; sudo systemctl reload cadastre'

# A secondary and a password reach all nodes without a restart, and that edit stays.
desk 'echo second-password > mail-password'
add_secondary
shows 'log.level: .*warn.*edited by hand'
lacks 'need a restart'
for n in 1 2 3; do
	eventually transfers $n
	enter $n runuser -u cadastre grep second-password /etc/cadastre/mail-password
done

# Setup asks for a restart until there was one.
desk "sed -i \"/^\[node\]/a dns.version = 'changed'\" registry.toml"
desk "$(guide operators/nodes "Change a node's settings")"
apply_to_n2() { desk "$(guide operators/nodes "Change a node's settings" | grep n2.node)"; }
apply_to_n2
shows 'need a restart'
[ "$(processes)" = "$before" ] || fail 'a node was restarted'
on 2 'sudo systemctl restart cadastre'
apply_to_n2
lacks 'need a restart'
desk 'dig @192.0.2.2 version.bind CH TXT +short | grep changed'
eventually is_whole

# A machine dies. Its replacement is behind NAT, and has the later settings.
power_off 3
eventually status_has VoterMissing/cluster
shows 'replace it: add a node to registry.toml, then cadastre setup -f registry.toml'
desk "$(guide operators/nodes 'Remove a node')"
shows 'name server c.nic.example'
shows glue
eventually status_has FewVoters/cluster
shows '"add a node to registry.toml, then cadastre setup -f registry.toml'
eventually status_has RetiredNameServer/example/c.nic.example
desk 'cadastre setup -f registry.toml'
lacks 'are not its nodes' # while the file gives those addresses to a new n3
rent 4 new nat
desk "sed -i '/^nodes.n3/s/3/4/g' registry.toml"
desk "$(guide operators/nodes 'Add a node')"
shows 'c.nic.example has the address 192.0.2.3'
shows 'no name server has the addresses of node n4'
eventually is_whole
eventually transfers 4
move_server() { desk "cadastre tld show example | sed s/$1/$2/ > policy.toml; cadastre tld apply -f policy.toml --yes"; }
move_server 192.0.2.3 192.0.2.4
eventually status_has 'has the address 2001:db8::3' # which Raft never used
move_server db8::3 db8::4
status_has '"status"' > /dev/null
lacks 'RetiredNameServer|FewVoters|VoterMissing'
desk 'grep 192.0.2.4:7947 .config/cadastre/contexts.toml'

# A new workstation has only the CA and the registry's files.
rent 8 new
desk 'tar -c .config/cadastre/ca registry.toml mail-password tsig.secret | ssh 192.0.2.8 tar -x'
power_off 9
workstation=8
desk "$(guide getting-started/production 'Prepare the cluster')"
shows 'The values that the file sets are in force'
lacks 'are not its nodes'

# All nodes return from a power cut by themselves.
for n in 1 2 4; do power_off $n; done
for n in 1 2 4; do power_on $n; done
eventually is_whole
desk 'cadastre tld set example renew_price=14.00 --yes'
for n in 1 2 4; do eventually serves 192.0.2.$n; done
