package core

// ImportLoss names a way in which an imported object differs from what it was in the other
// registry. It is the Field of a finding in the result of an import, and operators accept losses by
// these names.
type ImportLoss string

// RemarkChangedHere is the field of the remark that an object differs from the source because it has been
// changed here. That is no loss.
const RemarkChangedHere = "changed_here"

// RemarkCorrected begins the remark that says what a correction changes. It is part of stored
// results, and importers of all releases look for it, so it must not be reworded.
const RemarkCorrected = "corrected: "

// The losses that the registry finds.
const (
	LossAddresses   ImportLoss = "addresses"
	LossContactID   ImportLoss = "contact_id"
	LossContacts    ImportLoss = "contacts"
	LossDeletion    ImportLoss = "overdue_deletion"
	LossDisclosure  ImportLoss = "disclosure"
	LossDS          ImportLoss = "ds"
	LossDueTransfer ImportLoss = "overdue_transfer"
	LossExpired     ImportLoss = "expired"
	LossNameServers ImportLoss = "name_servers"
	LossOtherData   ImportLoss = "other_data"
	LossPolicy      ImportLoss = "policy"
	LossPremium     ImportLoss = "premium"
	LossRenewal     ImportLoss = "charged"
	LossROID        ImportLoss = "roid"
	LossStatuses    ImportLoss = "statuses"
	LossTransfer    ImportLoss = "transfer"
	LossTTLs        ImportLoss = "ttls"
)
