# Builds the machines 1 to 4 and the workstation 9 on one bridge, and runs the steps on them: machines.sh BINARY DIR STEPS.
# The caller provides fresh network, mount and process namespaces, so nothing outlives this script.
set -eu
binary=$1 dir=$2 steps=$3
here=$(cd "$(dirname "$0")" && pwd)
repository=$here
until [ -e "$repository/go.mod" ]; do repository=$(dirname "$repository"); done

# /run is private from here on, and shared by the machines.
mount -t tmpfs -o mode=755 none /run
install -D -t /run/bin "$here/apt" "$here/systemctl" "$here/scp" "$here/ssh" "$here/sudo"
install "$binary" /run/bin/cadastre
[ ! -e "$dir/pebble" ] || install "$dir/pebble" /run/bin/pebble
install -D -t /run/package "$repository/deploy/package/prepare.sh" "$repository/deploy/systemd/cadastre.service" \
	"$repository/test/smtptest/server.py"
trap 'tail -n 5 /run/machine*/log' EXIT

ip link add net type bridge
ip link set net up
for i in 1 2 3 4 9; do
	ip netns add n$i
	ip link add port$i type veth peer name eth0 netns n$i
	ip link set port$i master net up
	ip -n n$i address add 10.53.0.$i/24 dev eth0
	ip -n n$i address add fd53::$i/64 dev eth0 nodad
	ip -n n$i link set eth0 up
	ip -n n$i link set lo up
done
for i in 1 2 3 4 9; do
	files=/run/machine$i
	mkdir -p $files/{etc,work,root,lib}
	unshare --mount sh -ec "mount -t overlay -o lowerdir=/etc,upperdir=$files/etc,workdir=$files/work overlay /etc
		mount --bind $files/root /root; mount --bind $files/lib /var/lib; echo \$\$ > $files/pid; exec sleep infinity" &
	until [ -s $files/pid ]; do kill -0 $!; sleep 0.01; done
done

# step MACHINE NUMBER runs a block of commands on a machine.
step() { /run/bin/ssh "root@10.53.0.$1" "$(cat "$dir/step$2")" > "$dir/out$2.$1" 2>&1 < /dev/null; }
eval "$steps"
