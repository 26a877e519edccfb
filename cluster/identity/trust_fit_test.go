package identity

import (
	"bytes"
	"path/filepath"
	"testing"
)

// TestTrustFitsTheFiles: what a state names is replaced only if it would lock out the certificate
// that the node has.
func TestTrustFitsTheFiles(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "ca")
	ca, err := InitCA(dir, "")
	if err != nil {
		t.Fatal(err)
	}
	other, _, err := NextCA(dir)
	if err != nil {
		t.Fatal(err)
	}
	creds, own, foreign := credentialsOf(t, ca, KindNode, "n1"), ca.Certificate().Raw, other.Certificate().Raw
	for name, tt := range map[string]struct{ state, want [][]byte }{
		"no rotation yet":                   {nil, nil},
		"the authority of the certificate":  {[][]byte{own}, nil},
		"both of a rotation":                {[][]byte{foreign, own}, nil},
		"an authority whose key is no more": {[][]byte{foreign}, [][]byte{own}},
	} {
		got := creds.FittingTrust(tt.state)
		if len(got) != len(tt.want) || (len(got) > 0 && !bytes.Equal(got[0], tt.want[0])) {
			t.Errorf("%s: %d authorities instead of the state's, want %d", name, len(got), len(tt.want))
		}
		if err := creds.Trust(tt.state); err != nil {
			t.Fatal(err)
		}
		if creds.IsTrusted() != (tt.want == nil) {
			t.Errorf("%s: the certificate is trusted: %v", name, creds.IsTrusted())
		}
	}
}
