package registry

import "fmt"

// ChangeCause is the reason why the registry changed an object by itself. The numbers are stored
// and append-only; the words are made when somebody reads them.
type ChangeCause uint8

// The causes. The comment beside a cause lists what it has in Change.Names.
const (
	CauseServersLeft  ChangeCause = 1 // the domain that was purged
	CauseServersMoved ChangeCause = 2 // the domain that was purged, the sacrificial domain
	CauseHostMoved    ChangeCause = 3 // the domain that was purged, the host's former and its present name
	CauseHostReturned ChangeCause = 4 // the domain that is registered again
	CauseFormerName   ChangeCause = 5 // the host's name under the sacrificial domain, its former name
	// CauseServerRenamed comes with the former and the present name of the host.
	CauseServerRenamed ChangeCause = 6
	// CauseContactsCopied: contacts of another registrar became the sponsor's own.
	CauseContactsCopied ChangeCause = 7
	// CauseLockReturned: the time is over for which a registry lock was lifted.
	CauseLockReturned ChangeCause = 8
	// CauseVerification: the deadline for a check of the registrant began, changed or ended.
	CauseVerification ChangeCause = 20
	// CauseNotVerified: the name is deleted because that deadline has passed.
	CauseNotVerified ChangeCause = 21
	// The causes of changes that follow a domain's own zone.
	CauseDSFollowed      ChangeCause = 106
	CauseFirstDS         ChangeCause = 107
	CauseDSRemoved       ChangeCause = 108
	CauseDSRolledBack    ChangeCause = 109
	CauseServersFollowed ChangeCause = 110
	// CauseErased, CauseErasedAgain and CauseUnused are for contacts and come without names.
	CauseErased      ChangeCause = 114
	CauseErasedAgain ChangeCause = 115
	CauseUnused      ChangeCause = 116
)

// registryName stands for the registry in messages about what it did by itself.
const registryName = "registry"

// By returns who changed the object: an operator, or the registry by itself.
func (c *Change) By() string {
	if c.Cause != 0 {
		return registryName
	}
	return c.Who
}

// Why returns the operator's reason or, for what the registry did by itself, a sentence. Clusters
// below level 5 store these sentences in their state, so their wording must not change.
func (c *Change) Why() string {
	name := func(i int) DomainName {
		if i < len(c.Names) {
			return c.Names[i]
		}
		return ""
	}
	switch c.Cause {
	case CauseServersLeft:
		return fmt.Sprintf("%s is purged; its name servers left (RFC 9874)", name(0))
	case CauseServersMoved:
		return fmt.Sprintf("%s is purged; its name servers moved below %s (RFC 9874)", name(0), name(1))
	case CauseHostMoved:
		return fmt.Sprintf("%s is purged; its host %s moved to %s (RFC 9874)", name(0), name(1), name(2))
	case CauseHostReturned:
		return fmt.Sprintf("%s is registered again; its host is back (RFC 9874)", name(0))
	case CauseFormerName:
		return fmt.Sprintf("%s has its former name %s again (RFC 9874)", name(0), name(1))
	case CauseServerRenamed:
		return fmt.Sprintf("its name server %s is %s now, renamed by its sponsor", name(0), name(1))
	case CauseContactsCopied:
		return "contacts that another registrar holds are replaced by copies of your own"
	case CauseErased:
		return "its personal data was erased"
	case CauseErasedAgain:
		return "erased data came back with a backup and was erased again; send the present data, or delete the contact"
	case CauseUnused:
		return "it was unused for longer than the retention period"
	case CauseDSFollowed:
		return "its DS records follow the CDS or CDNSKEY records in its zone (RFC 7344)"
	case CauseFirstDS:
		return "its DNS operator has asked for first DS records (RFC 9615)"
	case CauseDSRemoved:
		return "its zone has asked to remove all DS records (RFC 8078)"
	case CauseDSRolledBack:
		return "an automatic change of its DS records broke the name, and is undone"
	case CauseServersFollowed:
		return "name servers and glue follow the CSYNC record in the domain's zone (RFC 7477)"
	case CauseLockReturned:
		return "the time is over for which its registry lock was lifted"
	case CauseVerification:
		return verificationText(c.Deadline)
	case CauseNotVerified:
		return "deleted: registrant not verified"
	default:
		return c.Reason
	}
}
