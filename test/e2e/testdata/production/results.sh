# Does what the pages leave to a browser, a resolver and the registrar.
set -x
for i in 1 2 3; do
	get() { until curl -sf --resolve "$1:443:10.53.0.$i" "https://$1$2"; do sleep 1; done; } # until the node has the public certificate
	get my.registry.test /login | grep -c 'Example Registry'
	get rdap.registry.test /domain/bakker.example | grep -ic ns1.hoster.test
	get console.registry.test /login > /dev/null
	openssl s_client -connect 10.53.0.$i:700 -cert bravo.crt -key bravo.key -CAfile ~/.config/cadastre/ca/ca.crt \
		-verify_hostname epp.registry.test 2>&1 | grep -a 'Verification: OK'
	until dig @fd53::$i bakker.example NS +norecurse +noall +authority | grep ns2.hoster.test; do sleep 0.2; done
	dig @10.53.0.$i example SOA +dnssec +noall +answer | grep 'RRSIG.*SOA 13'
	ssh root@10.53.0.$i 'until ls -d /var/lib/cadastre/backups/*.backup; do sleep 0.1; done'
done
[ "$(dig @10.53.0.1 example NS +short | sort | xargs)" = 'a.nic.example. b.nic.example. c.nic.example.' ]
(cd ~/.config/cadastre/operator && curl -sSf --cert admin.crt --key admin.key https://console.registry.test:8444/domains.json | grep bakker.example)
[ "$(cadastre registrar list | tail -n +2 | cut -d ' ' -f 1 | xargs)" = 'bravo house' ]
cadastre billing status | (! grep 'would lack')
cadastre registrar show bravo | (! grep 'still have to enter')
cadastre epp check domain free.example --addr epp.registry.test:700 --ca ~/.config/cadastre/ca/ca.crt \
	--cert bravo.crt --key bravo.key --id bravo --password-file bravo.password
grep -l ops@registry.test relay/*.json
until grep -l berta@bravo.test relay/*.json; do sleep 0.5; done
