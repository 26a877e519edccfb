package registry

// BeforeChange says what happens to a registrar's command whose delegation would not work. The
// values are stored.
type BeforeChange uint8

// The choices.
const (
	BeforeOff    BeforeChange = 0 // the delegation is not tested
	BeforeWarn   BeforeChange = 1 // the command is accepted, and the registrar gets a message
	BeforeRefuse BeforeChange = 2
)

// String returns the choice as policies name it.
func (b BeforeChange) String() string {
	switch b {
	case BeforeOff:
		return "off"
	case BeforeWarn:
		return "warn"
	case BeforeRefuse:
		return "refuse"
	default:
		return "unknown"
	}
}

// ParseBeforeChange is the inverse of String. An empty text means off.
func ParseBeforeChange(text string) (BeforeChange, error) {
	for _, b := range []BeforeChange{BeforeOff, BeforeWarn, BeforeRefuse} {
		if b.String() == text || text == "" {
			return b, nil
		}
	}
	return 0, &Error{Code: CodeParameterSyntax, Field: "before", Value: text, Reason: "the choices are off, warn and refuse"}
}

// Automation says for which purposes the registry queries the name servers of a TLD's domains. With
// the zero value it queries none. Its struct tags have the same meaning as those of TLDPolicy.
type Automation struct {
	Before  BeforeChange `toml:"before" range:"off, warn, refuse" label:"Test before a change" doc:"With refuse, a registrar's command is refused if its name servers or DS records would not work. With warn, the command is accepted and the registrar gets a poll message."`
	Checks  bool         `toml:"checks" label:"Test every week" doc:"If true, every delegation is tested about once a week, and registrars are told of those that keep failing."`
	DS      bool         `toml:"ds" label:"Update DS records automatically" doc:"If true, the DS records of a signed domain follow the CDS and CDNSKEY records in its zone (RFC 7344, RFC 8078)."`
	FirstDS bool         `toml:"first_ds" label:"Add first DS records automatically" doc:"If true, a domain without DS records gets them when its DNS operator asks for that in a signed zone (RFC 9615). This needs ds."`
	CSYNC   bool         `toml:"csync" label:"Update name servers automatically" doc:"If true, the name servers and glue of a signed domain follow its zone when that has a CSYNC record (RFC 7477)."`
	DSYNC   bool         `toml:"dsync" label:"Accept notifications" doc:"If true, the zone says where DNS operators can announce a change, so that it takes effect at once (RFC 9859). This needs ds or csync."`

	DSYNCTarget DomainName `toml:"dsync_target" label:"Host for notifications" doc:"DNS operators send their notifications to this host, which must lead to name servers of this registry. It is required with dsync."`
	DSYNCPort   uint32     `toml:"dsync_port" zero:"53" range:"1 to 65535" label:"Port for notifications" doc:"DNS operators send their notifications to this port."`

	OverrideLocks bool `toml:"override_locks" label:"Change locked names automatically" doc:"If true, a name that staff have locked can remove its DS records with a CDS record. With serverUpdateProhibited alone, it can also change its name servers with a CSYNC record."`
}

// IsOff reports whether nothing is set.
func (a Automation) IsOff() bool { return a == Automation{} }
