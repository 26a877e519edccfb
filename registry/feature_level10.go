package registry

// This file has the rules of feature level 10, that of the seventh release. Each has a constant: the level
// from which it holds.

// What keeps a name from expiry.
const (
	// LevelOwnNamesRenew lets a name on which a zone of the registry depends renew itself, also
	// without auto_renew.
	LevelOwnNamesRenew uint32 = 10
	// LevelWeekAfterTransfer leaves a week to renew after the first transfer that fails past a name's
	// last day.
	LevelWeekAfterTransfer uint32 = 10
	// LevelNoHolderWaits keeps an expired name of the house registrar that has no holder to ask.
	LevelNoHolderWaits uint32 = 10
)

// The money of direct customers.
const (
	// LevelPaidNameReturns restores a name as soon as new money covers that, and lets a timely payment
	// lower the price whatever the name's status.
	LevelPaidNameReturns uint32 = 10
	// LevelYearsOwed asks for as many years as take a name into the future.
	LevelYearsOwed uint32 = 10
	// LevelMistakenDebt keeps the debt from an assignment that was taken back apart from the money for
	// other names. A payment that staff reverse without a booking day is taken back in the same way.
	LevelMistakenDebt uint32 = 10
	// LevelInstalments counts a request as paid once its own payments add up to its price.
	LevelInstalments uint32 = 10
	// LevelExactPayment spends a payment of exactly what a request asks on the names that the request still has.
	LevelExactPayment uint32 = 10
	// LevelReplacedPayment asks no restore fee if timely money falls short only by what was returned after the deletion.
	LevelReplacedPayment uint32 = 10
	// LevelMixedSales lets a request with several names spend late money, although one of its restores was paid in time.
	LevelMixedSales uint32 = 10
	// LevelQuoteEndsWithMoney keeps no credit for a name whose payment was paid back or returned.
	LevelQuoteEndsWithMoney uint32 = 10
	// LevelLostInvoiceQuotes keeps a customer's money for the names on an invoice that a restore has lost.
	LevelLostInvoiceQuotes uint32 = 10
	// LevelNoPartOrders refuses to assign money to a name if that would order a year which it does not pay.
	LevelNoPartOrders uint32 = 10
	// LevelStatementAccount keeps each bank statement with its account.
	LevelStatementAccount uint32 = 10
)

// LevelCopyForEachName gives a transferred name copies of its contacts that no other name shares.
const LevelCopyForEachName uint32 = 10

// LevelTransferCodes lets a policy say whose codes open a name.
const LevelTransferCodes uint32 = 10

// LevelNoteOfOneContact keeps a note from being erased whole if two contacts had its id at the instant of the note.
const LevelNoteOfOneContact uint32 = 10
