package registry

// TLDPolicy is what an operator sets for a TLD. The order is that of the document that operators write and read, which package
// policy/document makes of these fields, as it does the reference of settings. A setting has
//
//   - its type and, at the end of the name, its unit; money is in minor units of Currency;
//   - toml: its key, with the table before it where it stands in one; "-" where documents do not have it;
//   - comment: what people are told beside the key; doc: the same for the reference alone; table: that of the table which begins here;
//   - default: what a document means that does not have the key, unless that is zero;
//   - max: the largest number, which package policy checks. What depends on other settings is checked there too, by CheckPolicy.
//
// The zero value keeps what held before there was the setting.
type TLDPolicy struct {
	ROIDSuffix         string `toml:"roid_suffix" comment:"ends the object identifiers of this TLD (RFC 5730 section 2.8)"`
	Currency           string `toml:"currency" doc:"three letters, such as EUR"`
	CreatePriceMinor   int64  `toml:"create_price" comment:"a year"`
	RenewPriceMinor    int64  `toml:"renew_price" comment:"a year"`
	TransferPriceMinor int64  `toml:"transfer_price" doc:"for the year that a transfer adds"`
	RestorePriceMinor  int64  `toml:"restore_price"`

	MinPeriodYears uint32 `toml:"min_period_years"`
	MaxPeriodYears uint32 `toml:"max_period_years"`
	AutoRenew      bool   `toml:"auto_renew" comment:"renew at expiry; otherwise the domain is deleted"`

	AddGraceDays        uint32 `toml:"add_grace_days" max:"365" doc:"follow a create; a deletion in them gives the money back, as in the other grace periods"`
	RenewGraceDays      uint32 `toml:"renew_grace_days" max:"365"`
	AutoRenewGraceDays  uint32 `toml:"auto_renew_grace_days" max:"365"`
	TransferGraceDays   uint32 `toml:"transfer_grace_days" max:"365"`
	RedemptionDays      uint32 `toml:"redemption_days" max:"365" doc:"follow a deletion; a domain can be restored in them"`
	PendingDeleteDays   uint32 `toml:"pending_delete_days" max:"365" doc:"follow the redemption period; then the name is free"`
	TransferPendingDays uint32 `toml:"transfer_pending_days" comment:"for the losing registrar to answer a request for transfer; 0 stands for 5"`

	// Two name servers, so that one may fail (RFC 1034 section 4.1), and no more than fit a referral.
	MinNameServers        uint32    `toml:"min_name_servers" default:"2" comment:"of a delegation; a domain without any is always allowed; if not given, 2"`
	MaxNameServers        uint32    `toml:"max_name_servers" default:"13" doc:"13 if not given"`
	MaxContacts           uint32    `toml:"max_contacts" comment:"admin, tech and billing together"`
	RegistrantRequired    bool      `toml:"registrant_required"`
	AllowPrivateAddresses bool      `toml:"allow_private_addresses" comment:"private and documentation addresses as glue"`
	DataModel             DataModel `toml:"data_model" comment:"thick: domains have contacts; thin: they have none; per-registrar: as the record of the registrar says"`
	// ContactsAtTransfer is, where a policy does not say it, what it was.
	ContactsAtTransfer ContactsAtTransfer `toml:"contacts_at_transfer" comment:"what becomes of the contacts of a domain that goes to another registrar: stay, with whom they are, or copy, into contacts of the new one; empty: as before, at first stay"`
	ReservedLabels     []string           `toml:"reserved_labels" doc:"registered only with an allocation token"`

	AllowWeakAuthInfo    bool   `toml:"allow_weak_auth_info" comment:"authInfo that can be guessed, against RFC 9154 section 4.1"`
	AuthInfoCharacters   uint32 `toml:"auth_info_characters" comment:"that authInfo has at least; registrars that named RFC 9154 at login need 20 anyway, others 8; 0 asks for no more"`
	AuthInfoDays         uint32 `toml:"auth_info_days" comment:"for which authInfo can be used once it is set (RFC 9154 section 4.2); 0 stands for 30"`
	KeyDataInterface     bool   `toml:"key_data_interface" comment:"registrars give keys rather than DS records (RFC 5910 section 4)"`
	MaxDelegationSigners uint32 `toml:"max_delegation_signers" comment:"DS records or keys of a domain; 0 stands for 8"`
	RestoreReportDays    uint32 `toml:"restore_report_days" max:"365" comment:"for the report of a restore (RFC 3915); 0 stands for 7"`

	ApexTTLSeconds       uint32 `toml:"apex_ttl_seconds"`
	DelegationTTLSeconds uint32 `toml:"delegation_ttl_seconds"`
	FirstSerial          uint32 `toml:"first_serial" comment:"a serial that the zone had elsewhere: from now on its serials lie beyond it (RFC 1982); 0: none"`

	ExpiryGraceDays   uint32     `toml:"expiry_grace_days" comment:"without auto_renew: an expired domain can still be renewed"`
	PurgeTimeSeconds  uint32     `toml:"purge_time_seconds" comment:"deleted names become free at this time of the day (UTC), 1 to 86400; 0 stands for any time"`
	HostAttributes    bool       `toml:"host_attributes" comment:"name servers are attributes of domains, not objects; cannot be changed later"`
	ExpiryNoticeDays  []uint32   `toml:"expiry_notices" comment:"how many days before a name expires its registrar is told, such as [30, 7]"`
	SacrificialDomain DomainName `toml:"sacrificial_domain" comment:"hosts that others use live on under it when their domain is purged; empty: they are deleted (RFC 9874)"`
	// NoSacrificialDomain says that the TLD is to have none, not that its policy leaves it out.
	NoSacrificialDomain bool `toml:"-"`

	PremiumNames []PremiumName `toml:"premium_names" comment:"labels with prices of their own"`
	PriceChanges []PriceChange `toml:"price_changes" comment:"all prices from a time on, the earliest first"`
	Approval     StaffApproval `toml:"approval" comment:"what registrars do only with the consent of the registry"`
	RDDS         RDDSPolicy    `toml:"rdds" comment:"what RDAP and WHOIS show"`
	Signing      SigningPolicy `toml:"signing" comment:"how the zone is signed"`

	KeepApplicationDays   uint32 `toml:"keep_application_days" comment:"for which a decided application of the launch is kept; 0 stands for 90"`
	KeepTokenDays         uint32 `toml:"keep_token_days" comment:"for which an allocation token is kept that was used, has expired or was revoked; 0 stands for 90"`
	MaxRemovedDelegations uint32 `toml:"publication.max_removed_delegations" table:"what a publication may take away; beyond that the zone is held until \"cadastre zone release\"" comment:"may leave the zone within an hour; 0 stands for 1000"`
	MaxRemovedPercent     uint32 `toml:"publication.max_removed_percent" comment:"of all delegations, if that is more; 0 stands for 10, 100: no limit"`

	LaunchPhases []LaunchPhase `toml:"launch_phases" comment:"phases of the launch (RFC 8334); without any the TLD is open"`
	TTLBounds    []TTLBounds   `toml:"ttl_bounds" comment:"which TTLs registrars may set, where that is not 300 to 172800 seconds (RFC 9803)"`

	IDNTables               []string `toml:"idn_tables" comment:"IDN tables on offer, in the order in which they are tried: \"cadastre tld tables\" lists them; without any, no internationalised names"`
	IDNCustomTables         []string `toml:"idn_custom_tables,multiline" comment:"texts of tables that do not come with the program"`
	IDNVariantsForRegistrar bool     `toml:"idn_variants_for_registrar" comment:"the registrar of a name may register its variants; otherwise nobody may"`
	IDNTableRequired        bool     `toml:"idn_table_required" comment:"registrars say which table they mean; otherwise it is deduced"`
	IDNOnly                 bool     `toml:"idn_only" comment:"no ASCII names"`

	SOAMName          DomainName `toml:"soa.mname"`
	SOARName          DomainName `toml:"soa.rname"`
	SOARefreshSeconds uint32     `toml:"soa.refresh_seconds"`
	SOARetrySeconds   uint32     `toml:"soa.retry_seconds"`
	SOAExpireSeconds  uint32     `toml:"soa.expire_seconds"`
	SOAMinimumSeconds uint32     `toml:"soa.minimum_seconds"`

	ApexServers []ApexServer `toml:"apex_servers" comment:"the name servers of the TLD itself"`

	Escrow []EscrowRecipient `toml:"escrow,omitempty" comment:"who gets deposits"`
}
