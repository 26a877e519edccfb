package mail

import (
	"strings"
	"testing"

	"cadastre/registry"
)

func TestOneChangeOfAddressIsToldOnce(t *testing.T) {
	all, err := loadTemplates("")
	if err != nil {
		t.Fatal(err)
	}
	var items []Item
	for _, name := range []string{"a.example", "b.example", "c.example"} {
		changes := []Change{{Part: "details", Before: "Old 1", After: "New 7"}}
		items = append(items, Item{Name: name, Lines: []string{"details"}, IsOwn: true, IsOver: true, Changes: changes})
	}
	mail, err := (&Mailer{}).write(all, registry.NoticeChanged, "en", Mailbox{}, items)
	if err != nil || strings.Count(mail.body, "New 7") != 1 || !strings.Contains(mail.body, "a.example, b.example, c.example") {
		t.Errorf("got %s (%v)", mail.body, err)
	}
}
