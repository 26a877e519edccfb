package mail

import (
	"strings"
	"testing"
)

func TestLinkGoesOnlyToItsOwnMailbox(t *testing.T) {
	w := newWorld(t, verifying)
	w.holder("one", "Ipek", "İpek@mail.test", "first.example")
	w.holder("two", "Ipek", "ipek@mail.test", "second.example")
	for _, m := range w.mails(0, 2) {
		isForSecond := m.To[0] == "ipek@mail.test"
		if strings.Contains(m.Body, "first.example") == isForSecond || strings.Contains(m.Body, "second.example") != isForSecond {
			t.Errorf("%s has got: %s", m.To[0], m.Body)
		}
	}
}
