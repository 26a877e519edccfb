package registry

// TLDPolicy holds the settings of a TLD. A setting has
//
//   - its type and, at the end of the name, its unit; money is in minor units of Currency;
//   - toml: its key, with the table before it where it stands in one; "-" where documents do not have it;
//   - doc, table, required, is, range and omitted: its description, as package internal/settingsdoc
//     defines them. Documents, the console and the reference all show this text;
//   - label: its name in the console;
//   - default: what a document means that does not have the key, unless that is zero;
//   - zero: the number that package policy uses where 0 is stored. Documents show that number;
//   - off: what the console shows for 0, where 0 means something other than a number;
//   - max: the largest number, which package policy checks. What depends on other settings is checked there too, by CheckPolicy.
//
// The zero value keeps what held before there was the setting.
type TLDPolicy struct {
	ROIDSuffix         string `toml:"roid_suffix" required:"yes" range:"1 to 8 capital letters or digits" label:"ROID suffix" doc:"This text ends the repository object identifiers (ROIDs) of the TLD's domains (RFC 5730 section 2.8)."`
	Currency           string `toml:"currency" required:"yes" range:"an ISO 4217 code, such as EUR" label:"Currency" doc:"All prices of the TLD are in this currency."`
	CreatePriceMinor   int64  `toml:"create_price" is:"amount" omitted:"unchanged; required for a new TLD" label:"Create price" doc:"A registrar pays this price for each year of a new registration."`
	RenewPriceMinor    int64  `toml:"renew_price" is:"amount" omitted:"unchanged; required for a new TLD" label:"Renew price" doc:"A registrar pays this price for each year of a renewal."`
	TransferPriceMinor int64  `toml:"transfer_price" is:"amount" omitted:"unchanged; required for a new TLD" label:"Transfer price" doc:"The gaining registrar pays this price for the year that a transfer adds."`
	RestorePriceMinor  int64  `toml:"restore_price" is:"amount" omitted:"unchanged; required for a new TLD" label:"Restore price" doc:"A registrar pays this price to restore a deleted domain during its redemption period."`

	MinPeriodYears uint32 `toml:"min_period_years" required:"yes" range:"1 to 10" label:"Shortest period" doc:"A registration or renewal must be for at least this many years."`
	MaxPeriodYears uint32 `toml:"max_period_years" required:"yes" range:"1 to 10" label:"Longest period" doc:"A registration or renewal may be for at most this many years."`
	AutoRenew      bool   `toml:"auto_renew" omitted:"unchanged; true for a new TLD" label:"Renew automatically" doc:"If true, a domain that expires is renewed and its registrar is charged. If false, it is deleted after expiry_grace_days."`

	AddGraceDays        uint32 `toml:"add_grace_days" max:"365" label:"Add grace period" doc:"For this many days after a registration, the registrar can delete the domain and get a refund."`
	RenewGraceDays      uint32 `toml:"renew_grace_days" max:"365" label:"Renew grace period" doc:"For this many days after a renewal, the registrar gets a refund of the renewal if it deletes the domain."`
	AutoRenewGraceDays  uint32 `toml:"auto_renew_grace_days" max:"365" label:"Auto-renew grace period" doc:"For this many days after an automatic renewal, the registrar gets a refund of the renewal if it deletes the domain."`
	TransferGraceDays   uint32 `toml:"transfer_grace_days" max:"365" label:"Transfer grace period" doc:"For this many days after a transfer, the new registrar gets a refund of the transfer if it deletes the domain."`
	RedemptionDays      uint32 `toml:"redemption_days" max:"365" omitted:"unchanged; 30 for a new TLD" label:"Redemption period" doc:"For this many days after a deletion, the registrar can restore the domain. The grace period after expiry, this period and restore_report_days must add up to less than 365 days."`
	PendingDeleteDays   uint32 `toml:"pending_delete_days" max:"365" omitted:"unchanged; 5 for a new TLD" label:"Pending delete period" doc:"After the redemption period, a deleted domain stays blocked for this many days. Then anybody can register the name."`
	TransferPendingDays uint32 `toml:"transfer_pending_days" zero:"5" range:"1 to 365" label:"Time to answer a transfer" doc:"The losing registrar has this many days to answer a transfer request. If it does not answer, the transfer is approved."`

	// The defaults ask for two name servers, so that one may fail (RFC 1034 section 4.1), and allow
	// no more than fit into a referral.
	MinNameServers        uint32    `toml:"min_name_servers" default:"2" range:"0 to 13" label:"Minimum name servers" doc:"A delegated domain must have at least this many name servers. A domain without any name server is always allowed."`
	MaxNameServers        uint32    `toml:"max_name_servers" default:"13" range:"0 to 13" label:"Maximum name servers" doc:"A domain may have at most this many name servers."`
	MaxContacts           uint32    `toml:"max_contacts" label:"Maximum contacts" doc:"A domain may have at most this many admin, tech and billing contacts in total. The registrant is not counted."`
	RegistrantRequired    bool      `toml:"registrant_required" label:"Registrant required" doc:"If true, every domain must have a registrant."`
	AllowPrivateAddresses bool      `toml:"allow_private_addresses" label:"Allow private glue addresses" doc:"If true, hosts may have private and documentation IP addresses as glue. This is meant for tests."`
	DataModel             DataModel `toml:"data_model" range:"thick, thin, per-registrar" label:"Data model" doc:"With thick, domains have contacts. With thin, they have none. With per-registrar, each registrar's record decides."`
	// ContactsAtTransfer keeps its previous value if a new policy leaves it out.
	ContactsAtTransfer ContactsAtTransfer `toml:"contacts_at_transfer" range:"copy, stay" omitted:"unchanged; copy for a new TLD" label:"Contacts at a transfer" doc:"With copy (recommended), the new registrar gets its own copies of a transferred domain's contacts. With stay, the domain keeps the old registrar's contacts, which that registrar can still edit. An empty value keeps the current setting, and means stay in a new TLD."`
	ReservedLabels     []string           `toml:"reserved_labels" label:"Reserved labels in the policy" doc:"These labels can be registered only with an allocation token. In a pattern such as bank* or ??, * stands for any number of characters of the ASCII form and ? for one. Load long lists with \"cadastre reserved\" instead."`

	MinLabelLength   uint32 `toml:"min_label_length" max:"63" off:"No limit" label:"Shortest label" doc:"The label of a new name must have at least this many characters, counted in its Unicode form. With 0, there is no limit."`
	MaxLabelLength   uint32 `toml:"max_label_length" max:"63" off:"No limit" label:"Longest label" doc:"The label of a new name may have at most this many characters, counted in its Unicode form. With 0, only the limit of the DNS applies."`
	RefuseDigitsOnly bool   `toml:"refuse_digits_only" label:"Refuse labels of digits only" doc:"If true, a label that consists only of the digits 0 to 9 cannot be registered."`

	RequiredContacts         []string `toml:"required_contacts" range:"registrant, admin, tech, billing" label:"Required contacts" doc:"A domain must have a contact in each of these roles."`
	RequiredFields           []string `toml:"required_fields" range:"voice, fax, org, street, state, postal_code" label:"Required fields of the registrant" doc:"The registrant's contact must have these fields, which EPP leaves optional."`
	RegistrantCountries      []string `toml:"registrant_countries" range:"ISO 3166-1 codes, such as CH" label:"Countries of registrants" doc:"The registrant's address must be in one of these countries. If the list is empty, any country is allowed."`
	LocalContact             string   `toml:"local_contact" range:"admin, tech, billing" label:"Local contact that is enough" doc:"A registrant outside registrant_countries may hold a name that has a contact in this role whose address is in one of them. If it is empty, there is no such exception."`
	RegistrantKinds          []string `toml:"registrant_kinds" range:"person, organisation" label:"Kinds of registrants" doc:"The registrant's contact must state its kind, which must be one of these. If the list is empty, no kind is needed."`
	RequireRegistrantID      bool     `toml:"require_registrant_id" label:"Registrant needs an identity number" doc:"If true, the registrant's contact must have an identity number."`
	MaxDomainsPerRegistrant  uint32   `toml:"max_domains_per_registrant" off:"No limit" label:"Most names per registrant" doc:"A registrant may hold at most this many names under the TLD. They are counted by identity number, and by contact where there is none. With 0, there is no limit."`
	RequireDS                bool     `toml:"require_ds" label:"Delegations need DNSSEC" doc:"If true, a domain that has name servers must also have a DS record or a key."`
	OfferRegistrantExtension bool     `toml:"offer_registrant_extension" label:"Offer the registrant extension" doc:"If true, the EPP greeting offers Cadastre's own extension for the kind and identity number of contacts. It also does if a rule of any TLD uses them. ICANN's tests allow only standard extensions."`

	// TransferCodes keeps its previous value if a new policy leaves it out.
	TransferCodes TransferCodes `toml:"transfer_codes" range:"own, contacts" omitted:"unchanged; own for a new TLD" label:"Codes that open a name" doc:"With own (recommended), only a domain's own transfer code opens it. With contacts, so does the code of any of its contacts (RFC 5731), and one code can take all names of that contact. An empty value keeps the current setting, and means contacts in a new TLD."`

	AllowWeakAuthInfo    bool     `toml:"allow_weak_auth_info" label:"Allow weak transfer codes" doc:"If true, registrars may set transfer codes (authInfo) that are easy to guess, contrary to RFC 9154 section 4.1."`
	AuthInfoCharacters   uint32   `toml:"auth_info_characters" zero:"8" range:"8 to 64" label:"Minimum length of a transfer code" doc:"A transfer code (authInfo) must have at least this many characters. Clients that use RFC 9154 always need at least 20."`
	AuthInfoDays         uint32   `toml:"auth_info_days" zero:"30" range:"1 to 3660" label:"Lifetime of a transfer code" doc:"A transfer code (authInfo) expires this many days after it was set (RFC 9154 section 4.2)."`
	KeyDataInterface     bool     `toml:"key_data_interface" label:"Accept keys instead of DS records" doc:"If true, registrars submit DNSSEC keys and the registry computes the DS records (RFC 5910 section 4). If false, they submit DS records."`
	MaxDelegationSigners uint32   `toml:"max_delegation_signers" zero:"8" range:"1 to 16" label:"Maximum DS records" doc:"A domain may have at most this many DS records or keys."`
	ExtraDSAlgorithms    []uint32 `toml:"extra_ds_algorithms" range:"up to 8 numbers from 18 to 251" label:"Further DS algorithms" doc:"DS records and keys may have these algorithms, besides 8, 10, 13 to 17 and 23. Add one when IANA has assigned it and validators know it."`
	RestoreReportDays    uint32   `toml:"restore_report_days" max:"365" zero:"7" range:"1 to 365" label:"Time for a restore report" doc:"After requesting a restore, the registrar has this many days to send the restore report (RFC 3915)."`

	ApexTTLSeconds       uint32 `toml:"apex_ttl_seconds" required:"yes" range:"at least 1" label:"TTL of the TLD's own records" doc:"The TLD's own records, such as its SOA and NS records, have this TTL."`
	DelegationTTLSeconds uint32 `toml:"delegation_ttl_seconds" required:"yes" range:"at least 1" label:"TTL of delegations" doc:"The NS, DS and glue records of domains have this TTL, unless ttl_bounds or the registrar sets another."`
	FirstSerial          uint32 `toml:"first_serial" off:"None" label:"Serial to continue from" doc:"When you migrate a zone, set this to its last serial on the old system. New serials are then greater (RFC 1982). With 0, there is no such lower limit."`

	ExpiryGraceDays   uint32     `toml:"expiry_grace_days" range:"0 to 180" omitted:"unchanged; 0 for a new TLD" label:"Grace period after expiry" doc:"Without auto_renew, an expired domain can still be renewed for this many days before it is deleted. It must be 0 if auto_renew is true.\nThe exception is a TLD that bills direct customers: with auto_renew, it then holds only for their names."`
	RenewalRestores   bool       `toml:"renewal_restores" label:"A renewal restores an expired name" doc:"If true, a plain renewal restores a domain that expiry has deleted, until its redemption period ends. It costs only the renewal and needs no report. This differs from RFC 3915."`
	PurgeTimeSeconds  uint32     `toml:"purge_time_seconds" off:"Any time of day" range:"0 to 86400" label:"Time at which names become available" doc:"Deleted names become available this many seconds after midnight UTC: 50400 is 14:00, and 86400 is midnight. With 0, each name becomes available as soon as its periods end."`
	HostAttributes    bool       `toml:"host_attributes" label:"Name servers as attributes" doc:"If true, name servers are attributes of domains (hostAttr) instead of host objects. This cannot be changed later."`
	ExpiryNoticeDays  []uint32   `toml:"expiry_notices" range:"up to 10 numbers from 1 to 365, largest first" label:"Expiry notices (days before)" doc:"The registrar gets a poll message this many days before a domain expires, for example [30, 7]."`
	SacrificialDomain DomainName `toml:"sacrificial_domain" range:"a name directly under the TLD" omitted:"unchanged; sacrificial.TLD for a new TLD" label:"Sacrificial domain" doc:"When a domain is purged, its hosts that other domains still use are renamed into this domain (RFC 9874). If it is empty, they are deleted, and the other domains lose these name servers."`
	// NoSacrificialDomain is set if the TLD is to have no sacrificial domain, as opposed to a
	// policy that leaves the setting out.
	NoSacrificialDomain bool `toml:"-"`

	DropList      bool      `toml:"drop_list" label:"Publish a drop list" doc:"If true, everybody can see when deleted names become free: at /drops/TLD.csv and /drops/TLD.json on the RDAP port, and in the answer to an EPP check."`
	AuctionDays   uint32    `toml:"auction_days" max:"90" off:"No auctions" label:"Hold purged names for an auction" doc:"After its purge, a name is held for this many days, in which an outside auction or waiting list can ask for a token for the winner. With 0, names are free at once."`
	RefundDropFee bool      `toml:"refund_drop_fee" label:"Refund the drop fee" doc:"If true, a deletion in the add grace period also refunds the drop fee. A registrar can then hold a name for nothing while its price falls."`
	DropFees      []DropFee `toml:"drop_fees" label:"Drop fees" doc:"Each entry is a step of the falling fee for registering a name that has just become free. List the earliest first."`

	PremiumNames []PremiumName `toml:"premium_names" label:"Premium names in the policy" doc:"Each entry gives one label its own prices. Load long lists with \"cadastre premium\" instead."`
	PriceChanges []PriceChange `toml:"price_changes" label:"Price changes" doc:"Each entry replaces all prices of registrars from a given time on. List the earliest first."`

	DirectPriceChanges []DirectPriceChange `toml:"direct_price_changes" label:"Retail price changes" doc:"Each entry replaces the prices of direct customers from a given time on. List the earliest first."`
	Promotions         []Promotion         `toml:"promotions" label:"Promotions" doc:"Each entry lowers some prices for a period, without a token. If several apply, the lowest price holds."`
	Approval           StaffApproval       `toml:"approval" doc:"With manual review, the listed commands of registrars wait until a staff user approves them. Each key that is omitted keeps its current value."`
	RDDS               RDDSPolicy          `toml:"rdds" doc:"These settings control what RDAP and WHOIS show."`
	Signing            SigningPolicy       `toml:"signing" doc:"These settings control DNSSEC for the TLD's zone. If the table is omitted, DNSSEC is off."`
	Automation         Automation          `toml:"automation" doc:"These settings have the registry ask the name servers of domains. They need a node with a prober. If the table is omitted, all are off."`

	KeepApplicationDays   uint32 `toml:"keep_application_days" zero:"90" range:"1 to 3660" label:"Keep launch applications for" doc:"A launch application is kept for this many days after it was decided."`
	KeepTokenDays         uint32 `toml:"keep_token_days" zero:"90" range:"1 to 3660" label:"Keep allocation tokens for" doc:"An allocation token is kept for this many days after it was used up, expired or was revoked."`
	MaxRemovedDelegations uint32 `toml:"publication.max_removed_delegations" zero:"1000" table:"These limits protect against mass deletion. If more delegations would leave the zone within an hour, further removals wait until you run \"cadastre zone release\"." label:"Delegations that may leave per hour" doc:"This many delegations may leave the zone within an hour."`
	MaxRemovedPercent     uint32 `toml:"publication.max_removed_percent" zero:"10" label:"Percentage that may leave per hour" doc:"This percentage of all delegations may leave the zone within an hour, if that is more than max_removed_delegations. With 100, there is no limit."`

	VerifyOnCreate        bool      `toml:"verification.on_create" table:"These settings say what becomes of a name whose registrant is asked for verification and is not verified in time. A deadline that is running keeps its dates when they change." label:"Verify every new registrant" doc:"If true, verification is requested of every contact that registers or takes over a name and is not verified yet."`
	VerifyFields          []string  `toml:"verification.fields" range:"name, address, email, phone" label:"Fields to verify" doc:"These fields of a new registrant must be verified. If the list is empty, all that the contact has must be."`
	VerifyHoldAfterDays   HoldDelay `toml:"verification.hold_after_days" default:"14" range:"0 to 365" label:"Hold unverified names after" doc:"This many days after the request, the registrant's names get serverHold. With 0, they get it at once, and new names are not delegated until the registrant is verified."`
	VerifyDeleteAfterDays uint32    `toml:"verification.delete_after_days" max:"3650" off:"Never" label:"Delete unverified names after" doc:"This many days after the request, the registrant's names are deleted and enter their redemption period. With 0, they are never deleted."`

	MailRegistrants []string `toml:"mail.registrants" table:"These settings say what the registry itself mails to registrants. A node needs [mail] in its configuration for that." range:"expiry, transfer, verification, link" label:"Mail registrants about" doc:"Registrants get mail on these occasions. With link, the mail about verification has a link that verifies the e-mail address. If the list is empty, they get no mail."`
	MailLanguage    string   `toml:"mail.language" label:"Language of mail to registrants" doc:"Mail to registrants uses the templates of this language, such as de. If it is empty, the language of the sending node is used."`

	PortalEnabled      bool   `toml:"portal.enabled" table:"These settings are about the site for registrants. A node needs [portal] in its configuration to serve it." label:"Site for registrants" doc:"If true, the contacts of this TLD's names can log in to the site, and manage the names of the house registrar there."`
	PortalApplications bool   `toml:"portal.applications" label:"Take applications from the public" doc:"If true, anybody can look for a name on the site and apply for it. Staff approve the application, which registers the name with the house registrar."`
	PortalPayment      string `toml:"portal.payment" label:"How applicants pay" doc:"Applicants get this line with the price and their reference. Name the bank account in it, and say whether tax is added."`

	PortalTermsVersion   string `toml:"portal.terms_version" label:"Version of the terms" doc:"Applicants and new holders must accept this version of the terms, such as 2027-01. It is recorded with the time. If it is empty, the site asks for no acceptance."`
	PortalTermsURL       string `toml:"portal.terms_url" label:"Address of the terms" doc:"The site links to the terms at this https address. It is required with terms_version."`
	PortalPrivacyURL     string `toml:"portal.privacy_url" label:"Address of the privacy notice" doc:"The site links to the privacy notice at this https address. It is required with terms_version."`
	PortalYearlyReminder bool   `toml:"portal.yearly_reminder" label:"Ask holders to check their data" doc:"If true, the holders of the house registrar's names get a mail once a year that shows their data and asks them to correct it."`

	DirectEnabled           bool   `toml:"direct.enabled" table:"These settings are about billing the customers of the house registrar. They need billing settings that issue invoices." label:"Bill direct customers" doc:"If true, the registrants of the house registrar get payment requests and invoices, and a name that is not paid for expires even with auto_renew."`
	DirectCreatePriceMinor  int64  `toml:"direct.create_price" is:"amount" omitted:"unchanged; 0 for a new TLD" label:"Retail price of a registration" doc:"A direct customer pays this price, which includes tax, for each year of a registration. With 0, it is the registrars' price plus tax."`
	DirectRenewPriceMinor   int64  `toml:"direct.renew_price" is:"amount" omitted:"unchanged; 0 for a new TLD" label:"Retail price of a renewal" doc:"A direct customer pays this price, which includes tax, for each year of a renewal. With 0, it is the registrars' price plus tax."`
	DirectRestorePriceMinor int64  `toml:"direct.restore_price" is:"amount" omitted:"unchanged; 0 for a new TLD" label:"Retail price of a restore" doc:"A direct customer pays this price, which includes tax, for a restore. With 0, it is the registrars' price plus tax."`
	DirectPaymentLink       string `toml:"direct.payment_link" label:"Link to a payment provider" doc:"Payment requests offer this https address for paying by card. In it, {reference}, {amount} and {currency} are filled in."`
	DirectInvoiceYears      uint32 `toml:"direct.invoice_years" off:"10 years" range:"0 to 30" label:"Keep the buyer on invoices for" doc:"An invoice keeps the customer's name and address for this many years after the year of its issue, even after an erasure. With 0, it is 10 years."`

	LaunchPhases []LaunchPhase `toml:"launch_phases" label:"Launch phases" doc:"Each entry is a phase of the TLD's launch (RFC 8334). Without any entry, registration is open."`
	TTLBounds    []TTLBounds   `toml:"ttl_bounds" label:"TTLs that registrars may set" doc:"Each entry limits the TTLs that registrars may set for one record type (RFC 9803). Types without an entry allow 300 to 172800 seconds."`

	IDNTables               []string `toml:"idn_tables" range:"tags from \"cadastre tld tables\"" label:"IDN tables" doc:"The TLD offers internationalised names from these built-in tables, which are tried in this order. Without any table, it offers only ASCII names.\nThe tag of a loaded table can stand here too."`
	IDNCustomTables         []string `toml:"idn_custom_tables,multiline" label:"Custom IDN tables" doc:"Each entry is the full text of an IDN table that is not built in.\nFor RFC 7940 and IANA's form, use \"cadastre tld tables load\"."`
	IDNVariantsForRegistrar bool     `toml:"idn_variants_for_registrar" label:"Registrar may register variants" doc:"If true, the registrar of an internationalised name may register its variants. If false, nobody may.\nA variant must have the same registrant, and the table must not block it."`
	IDNTableRequired        bool     `toml:"idn_table_required" label:"Registrar must name the IDN table" doc:"If true, a registrar must state which IDN table a name uses. If false, the registry picks the first table that fits."`
	IDNOnly                 bool     `toml:"idn_only" label:"Internationalised names only" doc:"If true, ASCII names cannot be registered."`

	SOAMName          DomainName `toml:"soa.mname" required:"yes" table:"These are the fields of the zone's SOA record (RFC 1035 section 3.3.13)." label:"SOA primary name server" doc:"This is the name of the zone's primary name server."`
	SOARName          DomainName `toml:"soa.rname" required:"yes" label:"SOA mailbox" doc:"This is the e-mail address of the zone's administrator, with a dot in place of the @ sign."`
	SOARefreshSeconds uint32     `toml:"soa.refresh_seconds" required:"yes" range:"at least 1" label:"SOA refresh" doc:"Secondaries check for a new serial at this interval."`
	SOARetrySeconds   uint32     `toml:"soa.retry_seconds" required:"yes" range:"at least 1" label:"SOA retry" doc:"Secondaries wait this long before they repeat a failed check."`
	SOAExpireSeconds  uint32     `toml:"soa.expire_seconds" required:"yes" range:"at least 1" label:"SOA expire" doc:"Secondaries stop serving the zone if they cannot reach a primary for this long."`
	SOAMinimumSeconds uint32     `toml:"soa.minimum_seconds" required:"yes" range:"at least 1" label:"SOA minimum" doc:"Resolvers cache the answer that a name does not exist for at most this long."`

	ApexServers []ApexServer `toml:"apex_servers" label:"Name servers of the TLD" doc:"Each entry is a name server of the TLD itself. A TLD needs 1 to 13."`

	Records []OwnRecord   `toml:"records" label:"The zone's own records" doc:"Each entry is a record at the TLD itself or under a reserved label, with the TTL apex_ttl_seconds. A TLD may have up to 100."`
	Parking ParkingPolicy `toml:"parking" doc:"With parking, the registry's own name servers answer for domains that have no name servers. ICANN does not allow this in gTLDs."`

	Escrow []EscrowRecipient `toml:"escrow,omitempty" label:"Escrow recipients" doc:"Each entry is a recipient of escrow deposits. A TLD may have up to 8. A file without any entry keeps the current ones, unless it begins with the line escrow = []."`
}
