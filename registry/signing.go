package registry

// Denial is how a zone proves that a name or a type is absent. Stored.
type Denial uint8

// The ways. A zone without one is not signed.
const (
	DenialNone  Denial = 0
	DenialNSEC3 Denial = 1 // RFC 5155, no iterations and no salt (RFC 9276)
	DenialNSEC  Denial = 2 // RFC 4034
)

// String returns the way as TLD documents show it.
func (d Denial) String() string {
	switch d {
	case DenialNSEC3:
		return "nsec3"
	case DenialNSEC:
		return "nsec"
	default:
		return "none"
	}
}

// SigningPolicy says how a TLD's zone is signed. Its tags are as those of TLDPolicy.
type SigningPolicy struct {
	Denial             Denial    `toml:"denial" range:"none, nsec3, nsec" label:"DNSSEC" doc:"With none, DNSSEC is off. With nsec3 or nsec, the zone is signed and uses these records to prove that a name does not exist. With nsec, anybody can list the zone's names."`
	OptOut             bool      `toml:"opt_out" label:"NSEC3 opt-out" doc:"If true, delegations without a DS record get no NSEC3 record, which keeps the zone small (RFC 5155 section 6). This needs nsec3."`
	Algorithm          uint8     `toml:"algorithm" zero:"13" range:"8, 13, 15" label:"Algorithm of new keys" doc:"New keys use this algorithm: 13 is ECDSA P-256, 15 is Ed25519, and 8 is RSA-2048."`
	Layout             KeyLayout `toml:"layout" range:"csk, ksk-zsk" label:"Key layout" doc:"With csk, the zone starts with one combined signing key. With ksk-zsk, it starts with a key-signing key and a zone-signing key."`
	ValidityDays       uint32    `toml:"validity_days" zero:"14" range:"2 to 180" label:"Signature validity" doc:"A new signature is valid for at least this many days."`
	RefreshDays        uint32    `toml:"refresh_days" zero:"7" range:"less than validity_days" label:"Renew signatures before expiry" doc:"A signature is renewed this many days before it expires. The zone stays valid for about this long if signing stops."`
	DNSKEYTTLSeconds   uint32    `toml:"dnskey_ttl_seconds" off:"Same as the TLD's own records" range:"0 to 604800" label:"DNSKEY TTL" doc:"The DNSKEY records have this TTL. With 0, they use apex_ttl_seconds."`
	ZSKLifetimeDays    uint32    `toml:"zsk_lifetime_days" off:"Never replaced automatically" range:"0 to 3650" label:"ZSK lifetime" doc:"The zone-signing key is replaced automatically after this many days. With 0, it is never replaced automatically. Other values need the layout ksk-zsk."`
	PropagationSeconds uint32    `toml:"propagation_seconds" zero:"3600" range:"1 to 604800" label:"Propagation delay" doc:"Key rollovers assume that a zone update reaches the slowest name server within this time."`
	DSTTLSeconds       uint32    `toml:"ds_ttl_seconds" zero:"86400" range:"1 to 604800" label:"TTL of the DS record at the parent" doc:"Key rollovers assume that the parent zone publishes the TLD's DS records with this TTL. If parent_server has ever given a longer one, they wait for that, up to a week."`
	ParentServer       string    `toml:"parent_server" is:"address" label:"Name server of the parent" doc:"The leader asks this server for the zone's delegation and DS records, and then checks the name servers to which they lead, also for the second levels. If it is empty, you confirm each change with \"cadastre key ds-seen\" or \"cadastre key ds-gone\"."`
}
