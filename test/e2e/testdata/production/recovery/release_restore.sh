# Drills and restores what release_keep.sh has left in $kept, on a new workstation and a machine at another address.
tar -xJf $kept/storage.tar.xz -C /run
start_sftp
cp $kept/registry.recovery .
cadastre backup verify --recover registry.recovery --json > /run/world/drill.json
for member in cluster_id copy state_hash; do
	grep -F "$(grep -oP "\"$member\": ?\K\"[^\"]+\"" $kept/drill.json)" /run/world/drill.json
done
cadastre backup verify --recover registry.recovery --before "$(cat $kept/before-erasure)" 2>&1 | grep 'erasures repeated from it.*contact'

# A CA lasts ten years, so an operator would have replaced the kept one by some day.
if $ca_has_ended; then
	cadastre ca init --dir ~/.config/cadastre/ca --cluster-id "$(grep -oP '"cluster_id": "\K[^"]+' registry.recovery)"
fi

cadastre setup --recover registry.recovery --nodes 10.53.0.4 --yes 2> /run/world/said
grep -A1 'settings of node n2 do not come back' /run/world/said | grep "site = 'Vaduz'"
(! grep 'settings of node n[13]\|comes back with its own' /run/world/said)
ssh 10.53.0.4 apt install
set_up n1 4
ssh 10.53.0.4 cat /etc/cadastre/hook.key | cmp hook.key
if [ -e $kept/applied-later ]; then
	ssh 10.53.0.4 cat /etc/cadastre/secrets/tsig | cmp $kept/applied-later
fi
soon cadastre domain show kept.example
cadastre domain show later.example
require_erased

# The zone is signed further with the key that the parent knows.
cadastre domain set later.example --ns ns1.hoster.test,ns2.hoster.test --ds "1 13 2 $(printf %064d 1)" --reason 'a test'
verifies() {
	cadastre zone export example > zone && grep -iP '^later.example.*\trrsig\tDS ' zone &&
		ldns-verify-zone -k $kept/parent.ds -t "$(date -u -d "$(cadastre clock get --json | grep -oP '"time": ?"\K[^"]+')" +%Y%m%d%H%M%S)" zone
}
soon verifies
cadastre check
