package gossip

import (
	"strings"
	"testing"
)

func TestResolve(t *testing.T) {
	for _, test := range []struct{ listen, advertise, private, want string }{
		{"127.0.0.1:1", "localhost:2", "", "127.0.0.1:1 127.0.0.1:2"},
		{"localhost:1", "", "10.0.0.1", "127.0.0.1:1 127.0.0.1:1"},
		{"0.0.0.0:1", "", "10.0.0.1", "0.0.0.0:1 10.0.0.1:1"},
		{"0.0.0.0:1", "", "", "0.0.0.0:1 192.0.2.1:1"},
		{"0.0.0.0:1", "192.0.2.2:2", "10.0.0.1", "0.0.0.0:1 192.0.2.2:2"},
		{"[::]:1", "", "", "[::]:1 192.0.2.1:1"},
		{":1", "", "", ":1 192.0.2.1:1"},
	} {
		bind, advertised, err := resolve(test.listen, test.advertise, "192.0.2.1:9", test.private)
		if err != nil || bind+" "+advertised != test.want {
			t.Errorf("%+v: got %s %s, %v", test, bind, advertised, err)
		}
	}
	if _, _, err := resolve(":1", "no..name:1", "", ""); err == nil || !strings.Contains(err.Error(), "gossip.advertise") {
		t.Errorf("a name that cannot be resolved: %v", err)
	}
}
