# Gives a machine the host names, and has it trust the relay, the ACME server and what that issues.
cat /run/machine9/root/{outside,acme-root}.crt | install -Dm 644 /dev/stdin /etc/ssl/certs/ca-certificates.crt
install -m 644 /dev/stdin /etc/hosts <<END
127.0.0.1 localhost
10.53.0.9 smtp.registry.test acme.test
10.53.0.1 console.registry.test
10.53.0.2 my.registry.test
10.53.0.3 rdap.registry.test epp.registry.test
END
