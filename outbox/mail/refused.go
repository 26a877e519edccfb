package mail

import (
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxScannedNotices bounds how far CountRefused looks into a queue, which it does every few seconds.
	maxScannedNotices = 1000
	// usualDeferrals is how often a relay may defer a mail before the mail counts as refused.
	usualDeferrals = 2
)

// CountRefused counts, among the latest notices, those that the relay refuses for a reason other
// than their address. A notice that was given up counts until a person retries or drops it.
func CountRefused(tx *store.ReadTx) (count int) {
	for _, queue := range []store.NoticeQueue{store.OpenNotices, store.FailedNotices} {
		scanned := 0
		tx.EachNoticeBack(queue, func(n *registry.Notice) bool {
			if isRefused(n) {
				count++
			}
			scanned++
			return scanned < maxScannedNotices
		})
	}
	return count
}

func isRefused(n *registry.Notice) bool {
	if n.IsOpen() {
		return n.Code >= firstPermanentCode || n.Attempts > usualDeferrals
	}
	return n.Code == registry.MailTimedOut && n.Attempts > 0
}
