package courier_test

import (
	"testing"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/packet"

	"cadastre/escrow/courier"
	"cadastre/escrow/sealed"
)

func TestKeyEndIsTheFirstDayWithoutAKey(t *testing.T) {
	now := time.Now()
	for hours, want := range map[uint32]time.Time{0: {}, 36: now.AddDate(0, 0, 2), 40 * 24: {}} {
		config := &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA, KeyLifetimeSecs: hours * 3600}
		key := must(openpgp.NewEntity("agent", "", "agent@example.com", config))
		if got := courier.KeyEnd(string(must(sealed.Public(sealed.Keys{key}))), now, 30); !got.Equal(want) {
			t.Errorf("a key for %d hours ends at %s, want %s", hours, got, want)
		}
	}
}
