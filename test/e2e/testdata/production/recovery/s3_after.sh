soon status_has 'survives the loss of 1'
require_erased
awk -v until=$(cat /run/world/promised) '$1 < until { print $2 }' /run/world/sold | sort > promised
(($(wc -l < promised) >= 30))
grep -o 'sold-[0-9-]*\.example' tables/domains.csv | sort -u | comm -13 - promised | (! grep .)
signs_anew 3
for i in 1 2; do soon validates $i after.example DS; done
cadastre check
cadastre periods status
soon status_has 'cadastre periods resume'
cadastre outbox resume
await_copy

# A new CA makes a new recovery file, and the old one says so.
cadastre ca rotate --dir ~/.config/cadastre/ca
cadastre ca operator admin --dir ~/.config/cadastre/ca --out ~/.config/cadastre/operator
cadastre ca rotate --dir ~/.config/cadastre/ca --finish 2>&1 | grep 'Wrote registry.recovery'
await_copy
refused 'that this recovery file does not have' cadastre backup verify --recover /run/safe/registry.recovery
cadastre backup verify --recover registry.recovery | grep 'next drill in a year'

# A node cannot remove what is still locked, and says so.
restart_with() {
	stop 3
	ssh 10.53.0.3 "sed -i \"$1\" /etc/cadastre/node.toml; systemctl enable --now cadastre"
}
restart_with "/^destination/a retain = '40s'"
soon status_has 'remove old copies'

# Without a lock, an old chain goes with all of its versions, and the last one stays.
s3 PUT versioned
s3 PUT 'versioned?versioning=' '<VersioningConfiguration xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><Status>Enabled</Status></VersioningConfiguration>'
manifests() { s3 GET 'versioned?versions=' | grep -oP '<Key>\K[^<]+\.manifest'; }
restart_with s/locked/versioned/
soon manifests
old=$(manifests | head -1)
s3 DELETE versioned/$old
restart_with ''
is_pruned() { manifests && s3 GET 'versioned?versions=' | (! grep "$(dirname $old)/[0-9]"); }
soon is_pruned
cadastre backup verify --recover registry.recovery --storage https://10.53.0.9/versioned/registry
