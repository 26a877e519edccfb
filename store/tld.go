package store

import (
	"cmp"
	"slices"

	"cadastre/registry"
)

// TLD returns the TLD of the name.
func (tx *ReadTx) TLD(name registry.DomainName) (*registry.TLD, bool) {
	// Most names that are asked for are no TLD, so a list that is kept spares a read of the database.
	if isKept := tx.cache == nil && tx.tlds != nil || tx.cache != nil && !tx.staged.changes(tableTLD); !isKept {
		return tx.readTLD(name)
	}
	all := tx.TLDs()
	at, found := slices.BinarySearchFunc(all, name, func(tld *registry.TLD, name registry.DomainName) int { return cmp.Compare(tld.Name, name) })
	if !found {
		return nil, false
	}
	return all[at], true
}

func (tx *ReadTx) readTLD(name registry.DomainName) (*registry.TLD, bool) {
	k := tableTLD.key().tail(string(name))
	value, ok := tx.get(k)
	if !ok {
		return nil, false
	}
	return decoded(tx, k, value, func(value []byte) *registry.TLD {
		tld := decodeTLD(value)
		tld.LoadedTables = tx.LoadedTables(&tld.Policy) // they cannot change while the row names them
		return tld
	}), true
}

// TLDs returns all TLDs, by name. The callers must not change the list.
func (tx *ReadTx) TLDs() []*registry.TLD {
	switch {
	case tx.cache != nil && !tx.staged.changes(tableTLD):
		if tx.cache.tlds == nil {
			tx.cache.tlds, tx.cache.tldRules = tx.readTLDs(), &registry.WorkedOut{}
		}
		return tx.cache.tlds
	case tx.cache == nil && tx.tlds != nil:
		return viewList(tx.tlds, tableTLD.key(), tx.readTLDs)
	default:
		return tx.readTLDs()
	}
}

// TLDRules returns what keeps what follows from all TLDs together for as long as they are the same; nil, which keeps nothing, where
// they are about to change.
func (tx *Tx) TLDRules() *registry.WorkedOut {
	if tx.staged.changes(tableTLD) || tx.cache.tlds == nil {
		return nil
	}
	return tx.cache.tldRules
}

func (tx *ReadTx) readTLDs() []*registry.TLD {
	var names []registry.DomainName
	tx.scan(tableTLD.key(), nil, func(rest, _ []byte) bool {
		names = append(names, registry.DomainName(rest))
		return true
	})
	all := make([]*registry.TLD, 0, len(names))
	for _, name := range names {
		if tld, found := tx.readTLD(name); found {
			all = append(all, tld)
		}
	}
	return all
}

// TLDOf returns the TLD, served here, that the name lies below.
func (tx *ReadTx) TLDOf(name registry.DomainName) (*registry.TLD, bool) {
	for parent := name.Parent(); parent != ""; parent = parent.Parent() {
		if tld, ok := tx.TLD(parent); ok {
			return tld, true
		}
	}
	return nil, false
}

// PutTLD writes the TLD with its history.
func (tx *Tx) PutTLD(t *registry.TLD) {
	row := writeRow(t, tldFields)
	tx.set(tableTLD.key().tail(string(t.Name)), row)
	tx.addHistory(registry.KindTLD, t.ROID, string(t.Name), row)
	tx.wakeWaits("")
}

func tldFields(f *fields, t *registry.TLD) {
	text(f, 1, &t.Name)
	text(f, 2, &t.ROID)
	f.time(3, &t.CreatedAt)
	f.time(4, &t.UpdatedAt)
	message(f, 5, &t.Policy, true, policyFields)
	f.flag(130, &t.HasPremiumList)
	f.flag(131, &t.HasReservedList)
	number(f, 132, &t.Revision)
	messages(f, 560, &t.ReservedPatterns, func(f *fields, p *registry.ReservedLabel) {
		text(f, 1, &p.Label)
		number(f, 2, &p.Class)
	})
	f.flag(561, &t.CountsRegistrants)
	optional(f, 1200, &t.Following, followingFields)
	f.time(1201, &t.FollowedUntil)
}

func policyFields(f *fields, p *registry.TLDPolicy) {
	policyMoneyFields(f, p)
	policyNamesFields(f, p)
	policyEligibilityFields(f, p)
	policyVerificationFields(f, p)
	policyMailFields(f, p)
	policyDropFields(f, p)
	policyPortalFields(f, p)
	policyDirectFields(f, p)
	message(f, 200, &p.Signing, p.Signing != registry.SigningPolicy{}, signingFields)
	message(f, 240, &p.RDDS, !p.RDDS.IsZero(), rddsFields)
	messages(f, 300, &p.Escrow, escrowRecipientFields)
	message(f, 680, &p.Automation, !p.Automation.IsOff(), automationFields)
	messages(f, 590, &p.Records, func(f *fields, r *registry.OwnRecord) {
		text(f, 1, &r.Name)
		text(f, 2, &r.Type)
		text(f, 3, &r.Data)
	})
	f.addresses(591, &p.Parking.Addresses)
	number(f, 592, &p.Parking.TTLSeconds)
}

func policyMoneyFields(f *fields, p *registry.TLDPolicy) {
	text(f, 1, &p.ROIDSuffix)
	text(f, 2, &p.Currency)
	f.signed(3, &p.CreatePriceMinor)
	f.signed(4, &p.RenewPriceMinor)
	f.signed(5, &p.TransferPriceMinor)
	f.signed(6, &p.RestorePriceMinor)
	number(f, 7, &p.MinPeriodYears)
	number(f, 8, &p.MaxPeriodYears)
	f.flag(9, &p.AutoRenew)
	number(f, 10, &p.AddGraceDays)
	number(f, 11, &p.RenewGraceDays)
	number(f, 12, &p.AutoRenewGraceDays)
	number(f, 13, &p.TransferGraceDays)
	number(f, 14, &p.RedemptionDays)
	number(f, 15, &p.PendingDeleteDays)
}

func policyNamesFields(f *fields, p *registry.TLDPolicy) {
	number(f, 16, &p.MinNameServers)
	number(f, 17, &p.MaxNameServers)
	number(f, 18, &p.MaxContacts)
	f.flag(19, &p.RegistrantRequired)
	f.flag(20, &p.AllowPrivateAddresses)
	texts(f, 21, &p.ReservedLabels)
	messages(f, 22, &p.ApexServers, func(f *fields, s *registry.ApexServer) {
		text(f, 1, &s.Name)
		f.addresses(2, &s.Addresses)
	})
	text(f, 23, &p.SOAMName)
	text(f, 24, &p.SOARName)
	number(f, 25, &p.SOARefreshSeconds)
	number(f, 26, &p.SOARetrySeconds)
	number(f, 27, &p.SOAExpireSeconds)
	number(f, 28, &p.SOAMinimumSeconds)
	number(f, 29, &p.ApexTTLSeconds)
	number(f, 30, &p.DelegationTTLSeconds)
	number(f, 31, &p.TransferPendingDays)
	f.flag(50, &p.KeyDataInterface)
	number(f, 51, &p.MaxDelegationSigners)
	numbers(f, 1700, &p.ExtraDSAlgorithms)
	number(f, 52, &p.RestoreReportDays)
	f.flag(53, &p.AllowWeakAuthInfo)
	messages(f, 70, &p.TTLBounds, ttlBoundsFields)
	number(f, 140, &p.DataModel)
	number(f, 141, &p.AuthInfoDays)
	number(f, 142, &p.AuthInfoCharacters)
	policyIDNFields(f, p)
	number(f, 220, &p.MaxRemovedDelegations)
	number(f, 221, &p.MaxRemovedPercent)
	number(f, 201, &p.FirstSerial)
	messages(f, 60, &p.PremiumNames, premiumNameFields)
	messages(f, 61, &p.PriceChanges, priceChangeFields)
	messages(f, 5940, &p.DirectPriceChanges, directPriceChangeFields)
	messages(f, 880, &p.Promotions, promotionFields)
	f.flag(130, &p.HostAttributes)
	number(f, 131, &p.PurgeTimeSeconds)
	text(f, 132, &p.SacrificialDomain)
	number(f, 133, &p.ExpiryGraceDays)
	f.flag(1840, &p.RenewalRestores)
	number(f, 134, &p.ContactsAtTransfer)
	number(f, 5917, &p.TransferCodes)
	f.flag(136, &p.NoSacrificialDomain)
	numbers(f, 137, &p.Approval.NeededFor)
	number(f, 138, &p.Approval.People)
	number(f, 139, &p.Approval.Days)
	f.flag(301, &p.Approval.VerifiedPasses)
	f.flag(302, &p.Approval.IsGiven)
	numbers(f, 135, &p.ExpiryNoticeDays)
	messages(f, 110, &p.LaunchPhases, launchPhaseFields)
	number(f, 210, &p.KeepApplicationDays)
	number(f, 211, &p.KeepTokenDays)
}

func policyEligibilityFields(f *fields, p *registry.TLDPolicy) {
	number(f, 560, &p.MinLabelLength)
	number(f, 561, &p.MaxLabelLength)
	f.flag(562, &p.RefuseDigitsOnly)
	texts(f, 563, &p.RequiredContacts)
	texts(f, 564, &p.RequiredFields)
	texts(f, 565, &p.RegistrantCountries)
	text(f, 566, &p.LocalContact)
	texts(f, 567, &p.RegistrantKinds)
	f.flag(568, &p.RequireRegistrantID)
	number(f, 569, &p.MaxDomainsPerRegistrant)
	f.flag(570, &p.RequireDS)
	f.flag(571, &p.OfferRegistrantExtension)
}

func decodeTLD(value []byte) *registry.TLD {
	t := &registry.TLD{Rules: &registry.WorkedOut{}}
	readRow("tld", value, t, tldFields)
	t.Policy.RDDS.Disclosed = slices.Clip(t.Policy.RDDS.Disclosed)
	return t
}

func signingFields(f *fields, s *registry.SigningPolicy) {
	number(f, 1, &s.Denial)
	f.flag(2, &s.OptOut)
	number(f, 3, &s.ValidityDays)
	number(f, 4, &s.RefreshDays)
	number(f, 20, &s.Algorithm)
	number(f, 21, &s.Layout)
	number(f, 22, &s.DNSKEYTTLSeconds)
	number(f, 23, &s.ZSKLifetimeDays)
	number(f, 24, &s.PropagationSeconds)
	number(f, 25, &s.DSTTLSeconds)
	text(f, 26, &s.ParentServer)
}

func launchPhaseFields(f *fields, p *registry.LaunchPhase) {
	phase(f, 1, &p.Phase)
	f.time(2, &p.StartsAt)
	f.time(3, &p.EndsAt)
	f.flag(4, &p.Applications)
	f.flag(5, &p.NoticeRequired)
	f.flag(1070, &p.IsFirstComeSunrise)
	f.flag(1071, &p.IsQualifiedLaunch)
	number(f, 1072, &p.NoticeHours)
}

func premiumNameFields(f *fields, p *registry.PremiumName) {
	text(f, 1, &p.Label)
	text(f, 2, &p.Class)
	f.signed(3, &p.CreatePriceMinor)
	f.signed(4, &p.RenewPriceMinor)
	f.signed(5, &p.RestorePriceMinor)
}

func promotionFields(f *fields, p *registry.Promotion) {
	text(f, 1, &p.Name)
	f.time(2, &p.From)
	f.time(3, &p.Until)
	texts(f, 4, &p.Operations)
	numbers(f, 5, &p.Years)
	texts(f, 6, &p.Registrars)
	f.signed(7, &p.PriceMinor)
	number(f, 8, &p.DiscountPercent)
	f.flag(9, &p.IncludesPremium)
}

func priceChangeFields(f *fields, c *registry.PriceChange) {
	f.time(1, &c.From)
	text(f, 2, &c.Class)
	f.signed(3, &c.CreatePriceMinor)
	f.signed(4, &c.RenewPriceMinor)
	f.signed(5, &c.TransferPriceMinor)
	f.signed(6, &c.RestorePriceMinor)
}

func directPriceChangeFields(f *fields, c *registry.DirectPriceChange) {
	f.time(1, &c.From)
	f.signed(2, &c.CreatePriceMinor)
	f.signed(3, &c.RenewPriceMinor)
	f.signed(4, &c.RestorePriceMinor)
}

func ttlBoundsFields(f *fields, b *registry.TTLBounds) {
	text(f, 1, &b.Type)
	number(f, 2, &b.Min)
	number(f, 3, &b.Max)
	number(f, 4, &b.Default)
}

func policyIDNFields(f *fields, p *registry.TLDPolicy) {
	texts(f, 100, &p.IDNTables)
	texts(f, 101, &p.IDNCustomTables)
	f.flag(102, &p.IDNVariantsForRegistrar)
	f.flag(103, &p.IDNTableRequired)
	f.flag(104, &p.IDNOnly)
}

// rddsFields are what RDAP and WHOIS show.
func rddsFields(f *fields, p *registry.RDDSPolicy) {
	f.flag(1, &p.Availability)
	texts(f, 2, &p.Disclosed)
	text(f, 3, &p.ContactURI)
	text(f, 4, &p.TermsURI)
	f.flag(5, &p.ClosedSearches)
	f.flag(650, &p.PublishOrganisations)
	text(f, 1020, &p.ICANNNotices)
	text(f, 1021, &p.ComplaintURI)
}

// CurrencyOf returns the currency of a TLD, or that of the TLD of a name. It is empty for other names.
func (tx *ReadTx) CurrencyOf(name registry.DomainName) string {
	tld, found := tx.TLD(name)
	if !found {
		tld, found = tx.TLDOf(name)
	}
	if !found {
		return ""
	}
	return tld.Policy.Currency
}
