package mail

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// maxDigestLines bounds the messages that a digest lists.
const maxDigestLines = 200

// mailedRegistrars returns the registrars that have a mail address and are not disabled.
func mailedRegistrars(tx *store.ReadTx) []*registry.Registrar {
	return slices.DeleteFunc(slices.Clone(tx.Registrars()), func(r *registry.Registrar) bool {
		return r.State == registry.RegistrarDisabled || (r.Email == "" && tx.MailSettings(registry.RegistrarRecipient(r.ID)).Address == "")
	})
}

func findLowBalances(s *Sender, tx *store.ReadTx) (found []occasion) {
	for _, r := range mailedRegistrars(tx) {
		for _, account := range r.Accounts() {
			n := &registry.Notice{Recipient: registry.RegistrarRecipient(r.ID), Subject: account.Currency}
			if _, isLow := describeBalance(s, tx, n); isLow {
				found = append(found, occasion{n.Recipient, account.Currency, account.Currency})
			}
		}
	}
	return found
}

func describeBalance(_ *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	_, id := n.Recipient.Parts()
	r, found := tx.Registrar(registry.RegistrarID(id))
	if !found {
		return Item{}, false
	}
	account, _ := r.Account(n.Subject) // one that is closed has no warning level
	b, isLow := tx.LowBalance(r, account)
	return Item{
		Name: id, Amount: money.Of(b.BalanceMinor).Minus(money.Of(b.TaxMinor)).FormatWithCurrency(b.Currency),
		Limit: registry.FormatMoney(b.ThresholdMinor, b.Currency),
	}, isLow
}

func findDigests(_ *Sender, tx *store.ReadTx) (found []occasion) {
	today := tx.Now().UTC().Format(time.DateOnly)
	for _, r := range mailedRegistrars(tx) {
		if to := registry.RegistrarRecipient(r.ID); tx.MailSettings(to).WantsDigest && tx.PollQueue(r.ID).Count > 0 {
			found = append(found, occasion{to, today, today})
		}
	}
	return found
}

// describeDigest lists the registrar's waiting poll messages. It acknowledges none of them.
func describeDigest(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	_, name := n.Recipient.Parts()
	id := registry.RegistrarID(name)
	queue := tx.PollQueue(id)
	item := Item{Name: name, Count: queue.Count}
	for number := queue.Head; len(item.Lines) < maxDigestLines; number = tx.PollSequenceAfter(id, number) {
		m, found := tx.PollMessage(id, number)
		if !found {
			break
		}
		item.Lines = append(item.Lines, m.At.UTC().Format("2006-01-02 15:04 ")+s.MessageText(tx, m))
	}
	return item, queue.Count > 0 && tx.MailSettings(n.Recipient).WantsDigest
}
