package mail

import (
	"strings"
	"time"

	"cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/store"
)

// sitePage returns the URL of a page of the site for registrants, or "" if this node knows of no site.
func (s *Sender) sitePage(path ...string) string {
	if s.Portal == "" {
		return ""
	}
	return s.Portal + strings.Join(path, "/")
}

// pageOfName returns the URL of the page of the notice's name, or "" unless the recipient can manage the name there.
func (s *Sender) pageOfName(tx *store.ReadTx, n *registry.Notice) string {
	d, isRegistered := tx.Domain(registry.DomainName(n.Subject))
	to, found := tx.AddresseeOf(n)
	if !isRegistered || !found || !house.RightsOn(tx, d, tx.AddressKey(to)).ChangesServers {
		return ""
	}
	return s.sitePage("names", n.Subject)
}

// languageOfCustomer returns the language in which a direct customer has last ordered something, or else logged
// in. It returns "" for any other contact.
func languageOfCustomer(tx *store.ReadTx, c *registry.Contact) (language string) {
	number := tx.CustomerOf(c.ID)
	if number == 0 {
		return ""
	}
	if last := tx.PaymentRequests(store.RequestsOfCustomer(number), 1); len(last) > 0 && last[0].Language != "" {
		return last[0].Language
	}
	var latest time.Time
	tx.EachNoticeOf(registry.AddressRecipient(tx.AddressKey(c)), func(n *registry.Notice) bool {
		// Anybody can ask for a link, so only one that was used counts.
		if isUsed := n.State == registry.NoticeSent && len(n.Links) == 0; isUsed && n.QueuedAt.After(latest) {
			latest, language = n.QueuedAt, languageOfLogin(n)
		}
		return true
	})
	return language
}

func languageOfLogin(n *registry.Notice) string {
	_, language, _ := strings.Cut(n.Key, "/")
	return language
}
