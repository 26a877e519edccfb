# Makes what the reader brings: a mail relay, an ACME server, and a registrar's certificate.
selfsign() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout $1.key -out $1.crt -subj /CN=$1 "${@:2}"; }
selfsign bravo
selfsign outside -addext subjectAltName=DNS:smtp.registry.test,DNS:acme.test
mkdir relay
cp outside.crt relay/cert.pem
cp outside.key relay/key.pem
echo relay-password > mail-password
sleep infinity | python3 /run/package/server.py relay cadastre relay-password at=10.53.0.9:587 > relay/port &
until [ -s relay/port ]; do kill -0 $!; sleep 0.1; done
echo '{"pebble": {"listenAddress": "10.53.0.9:443", "managementListenAddress": "10.53.0.9:15000",
  "certificate": "outside.crt", "privateKey": "outside.key", "httpPort": 80, "tlsPort": 443}}' > pebble.json
PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 pebble -config pebble.json > pebble.log 2>&1 &
until curl -sf --cacert outside.crt --resolve acme.test:15000:10.53.0.9 https://acme.test:15000/roots/0 > acme-root.crt; do kill -0 $!; sleep 0.1; done
