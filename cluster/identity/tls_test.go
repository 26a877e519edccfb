package identity

import (
	"crypto/tls"
	"net"
	"testing"
	"time"
)

func TestAGreetingIsOneRecord(t *testing.T) {
	const greetingBytes = 4000
	ca := newCA(t)
	near, far := net.Pipe()
	t.Cleanup(func() { _ = near.Close() })
	if err := near.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	server := tls.Server(far, credentialsOf(t, ca, KindNode, "n1").RegistrarServerTLS(nil))
	client := tls.Client(near, credentialsOf(t, ca, KindRegistrar, "reg-a").PeerClientTLS("n1"))
	go func() { _, _ = server.Write(make([]byte, greetingBytes)) }() // a failure shows in the read
	if got, err := client.Read(make([]byte, greetingBytes)); got != greetingBytes {
		t.Errorf("one read gives %d of %d bytes: %v", got, greetingBytes, err)
	}
}
