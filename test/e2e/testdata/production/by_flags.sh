set -x
options='--console-url https://console.registry.test:8443/ --backup-dir /var/lib/cadastre/backups'
apt install
cadastre setup --tld example --address 10.53.0.1 $options
systemctl enable --now cadastre
until cadastre cluster members | grep 'leader: n1'; do sleep 0.1; done
for i in 2 3; do
	cadastre ca node n$i --dir /etc/cadastre/ca --host 10.53.0.$i,console.registry.test --out join-n$i
	cadastre cluster token > join-n$i/token
	scp -r join-n$i root@10.53.0.$i:join
	ssh root@10.53.0.$i "apt install; cadastre setup --join 10.53.0.1 --from join $options; systemctl enable --now cadastre"
done
cadastre tld apply -f /etc/cadastre/example.toml --dry-run | grep '^0 lines differ'
cd /etc/cadastre/operator
for i in 1 2 3; do
	curl -sSf --cacert ca.crt -o /dev/null --resolve console.registry.test:8443:10.53.0.$i https://console.registry.test:8443/login
	curl -sSf --cacert ca.crt --cert admin.crt --key admin.key --resolve console.registry.test:8444:10.53.0.$i https://console.registry.test:8444/domains.json
	ssh root@10.53.0.$i 'until ls -d /var/lib/cadastre/backups/*.backup; do sleep 0.1; done'
done
