# Starts the storage, with TLS and a bucket that locks each object for a day.
cd /run/storage
mkdir data
echo '{"identities": [{"name": "registry", "credentials": [{"accessKey": "registry", "secretKey": "storage-secret"}],
	"actions": ["Admin", "Read", "Write", "List"]}]}' > logins.json
start_storage() {
	(cd /run/storage && exec weed server -ip 127.0.0.1 -ip.bind 127.0.0.1 -master.telemetry=false -master.peers none -dir data \
		-master.volumeSizeLimitMB 64 -volume.max 64 -s3 -s3.config logins.json -s3.port.iceberg 0 \
		-s3.localSocket /run/storage/s3.sock -filer.localSocket /run/storage/filer.sock >> log 2>&1) &
	storage=$!
}
start_storage
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.crt -subj /CN=storage -addext subjectAltName=IP:10.53.0.9
mkdir /var/lib/nginx
echo 'user root; pid nginx.pid; events {} http { access_log off; server {
	listen 10.53.0.9:443 ssl; ssl_certificate tls.crt; ssl_certificate_key tls.key; client_max_body_size 0;
	location / { proxy_pass http://127.0.0.1:8333; proxy_set_header Host $http_host; } } }' > nginx.conf
nginx -p /run/storage -c nginx.conf -e nginx.log
cd
for i in 1 2 3 4 9; do
	ssh 10.53.0.$i 'apt install; install -Dm 644 /run/storage/tls.crt /etc/ssl/certs/ca-certificates.crt'
done
soon s3 PUT locked '' -H 'x-amz-bucket-object-lock-enabled: true'
s3 PUT 'locked?object-lock=' '<ObjectLockConfiguration xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><ObjectLockEnabled>Enabled</ObjectLockEnabled>
	<Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>'

describe_registry '10.53.0.1 10.53.0.2 10.53.0.4' --backup https://10.53.0.9/locked/registry
sed -i "s/interval = '1s'/interval = '4s'/" registry.toml
echo registry:storage-secret > backup-login
cadastre setup -f registry.toml
mv registry.recovery /run/safe
set_up n1 1
set_up n2 2
set_up n3 4
soon status_has 'survives the loss of 1'
soon tell_parent
await_copy

# The storage is killed while the registry works.
kill -9 $storage
add_registrar
soon status_has 'has trouble with its backups'
start_storage
soon status_lacks 'has trouble with its backups'

# A machine and a key are replaced, and a person is erased. The file in the safe stays as it is.
stop 4
wipe 4
soon cadastre cluster remove n3 --reason 'its disk has failed'
sed -i s/10.53.0.4/10.53.0.3/ registry.toml
cadastre setup -f registry.toml
[ ! -e registry.recovery ]
set_up n3 3
soon status_has 'survives the loss of 1'
signer() { dig @10.53.0.1 example SOA +dnssec +short | awk '$1 == "SOA" { print $7 }'; }
has_new_signer() { signer | grep -vx $old_signer; }
old_signer=$(signer)
cadastre key roll example --role zsk --emergency --yes
soon has_new_signer
cadastre contact erase jane --reason 'her request' --yes
await_copy
cadastre backup verify --recover /run/safe/registry.recovery | grep 'next drill in a year'

# All is destroyed while names are being sold.
for i in 1 2 3; do
	(set +x; for n in $(seq 2000); do register $i sold-$i-$n.example > /dev/null 2>&1 || break; echo "$(date +%s%3N) sold-$i-$n.example"; done >> /run/world/sold) &
done
soon awk 'END { exit NR < 30 }' /run/world/sold
await_copy
copied_until > /run/world/promised
kill -9 $(cat /run/machine[123]/node.pid)
for i in 1 2 3; do stop $i; wipe $i; done
new_workstation

# The lock keeps what the nodes' login overwrites and deletes.
set +x
s3 GET locked | grep -oP '<Key>\K[^<]+' > /run/world/objects
for key in $(grep /000- /run/world/objects); do s3 PUT locked/$key rubbish; done
for key in $(cat /run/world/objects); do s3 DELETE locked/$key; done
