# Runs a story in new namespaces, which have no route out and end with it: isolate.sh SCRIPT.
set -eu
cd "$(dirname "$0")"

# Each machine's systemd needs a control group. These outlive the namespaces, so they are removed here.
export CONTROL_GROUPS=
while IFS=: read -r _ name own; do
	case $name in
	'') tree=$(findmnt -nfo TARGET -t cgroup2) || continue ;;
	name=systemd) tree=/sys/fs/cgroup/systemd ;;
	*) continue ;;
	esac
	CONTROL_GROUPS+=" $tree${own%/}/cadastre-test-$$" # one name, as nspawn copies it between the trees
done < /proc/self/cgroup
trap 'for group in $CONTROL_GROUPS; do find "$group" -depth -type d -delete; done' EXIT
mkdir $CONTROL_GROUPS

timeout --foreground --signal KILL 20m unshare --net --mount --pid --fork --mount-proc --kill-child bash "$1"
