package fsm

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// zoneCommands are the commands about zones and their keys.
var zoneCommands = map[protoreflect.Name]commandRow{
	"zone_publish": {
		title: "Zone published", since: 4, from: fromCluster, relay: leaderOnly(), traits: IsVital,
		subject: about(registry.KindTLD, (*fsmpb.ZonePublish).GetTld),
		rules:   rulesOf((*checker).zonePublish, (*applier).zonePublish),
	},
	"zone_hold": {
		title: "Zone publication paused", since: 4, from: fromCluster, relay: leaderOnly(),
		subject: about(registry.KindTLD, (*fsmpb.ZoneHold).GetTld),
		event:   clusterEvent{text: "Publication of the zone @ was paused: too many names were about to leave it"},
		rules:   rulesOf((*checker).zoneHold, (*applier).zoneHold),
	},
	"zone_release": {
		title: "Zone publication resumed", since: 4, from: fromOperator,
		subject: about(registry.KindTLD, (*fsmpb.ZoneRelease).GetTld),
		event:   clusterEvent{text: "Publication of the zone @ was resumed"},
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).zoneRelease, (*applier).zoneRelease),
	},
	"zone_serial_raise": {
		title: "Serial raised", since: 5, from: fromOperator | fromOffline,
		subject: about(registry.KindTLD, (*fsmpb.ZoneSerialRaise).GetTld),
		second:  secondPerson{request: "Raise the serial of", groups: always(registry.ApproveKeys), version: versionOfZoneKeys},
		rules:   rulesOf((*checker).zoneSerialRaise, (*applier).zoneSerialRaise),
	},
	"zone_key_add": {
		title: "Key created", since: 4, from: fromCluster | fromOperatorCall, relay: leaderOnly(),
		subject: about(registry.KindTLD, (*fsmpb.ZoneKeyAdd).GetTld),
		event:   clusterEvent{text: "A key was made for @"},
		second:  never(sentByCall),
		rules:   rulesOf((*checker).zoneKeyAdd, (*applier).zoneKeyAdd),
	},
	"zone_key_import": {
		title: "Key imported", since: 5, from: fromOperatorCall, traits: IsImport,
		subject: about(registry.KindTLD, (*fsmpb.ZoneKeyImport).GetTld),
		second:  secondPerson{request: "Import a key for", groups: always(registry.ApproveKeys), version: versionOfZoneKeys},
		rules:   rulesOf((*checker).zoneKeyImport, (*applier).zoneKeyImport),
	},
	"zone_keys_adopt": {
		title: "Keys taken from the disk by a restore", since: 6, from: fromOffline,
		subject: about(registry.KindTLD, (*fsmpb.ZoneKeysAdopt).GetTld),
		rules:   rulesOf((*checker).zoneKeysAdopt, (*applier).zoneKeysAdopt),
	},
	"zone_key_step": {
		title: "Key rollover advanced", since: 4, from: fromCluster, relay: leaderOnly(),
		subject: about(registry.KindTLD, (*fsmpb.ZoneKeyStep).GetTld),
		rules:   rulesOf((*checker).zoneKeyStep, (*applier).zoneKeyStep),
	},
	"zone_key_ds_seen": {
		title: "DS record seen at the parent", since: 4, from: fromCluster | fromOperator, relay: leaderOnly(),
		subject: about(registry.KindTLD, (*fsmpb.ZoneKeyDSSeen).GetTld),
		second:  secondPerson{request: "Confirm the parent's DS record of", groups: always(registry.ApproveKeys), version: versionOfZoneKeys},
		rules:   rulesOf((*checker).zoneKeyDSSeen, (*applier).zoneKeyDSSeen),
	},
	"zone_key_retire": {
		title: "Key retired", since: 4, from: fromOperator,
		subject: about(registry.KindTLD, (*fsmpb.ZoneKeyRetire).GetTld),
		second:  secondPerson{request: "Retire a key of", groups: always(registry.ApproveKeys), version: versionOfZoneKeys},
		rules:   rulesOf((*checker).zoneKeyRetire, (*applier).zoneKeyRetire),
	},
	"zone_ds_gone": {
		title: "DS record gone from the parent", since: 4, from: fromOperator,
		subject: about(registry.KindTLD, (*fsmpb.ZoneDSGone).GetTld),
		second:  secondPerson{request: "Confirm that the parent has no DS record of", groups: always(registry.ApproveKeys), version: versionOfZoneKeys},
		rules:   rulesOf(checkTLD, (*applier).zoneDSGone),
	},
	"zone_ds_missing": {
		title: "DS record missing at the parent", since: 5, from: fromCluster, relay: leaderOnly(),
		subject: about(registry.KindTLD, (*fsmpb.ZoneDSMissing).GetTld),
		rules:   rulesOf((*checker).zoneDSMissing, (*applier).zoneDSMissing),
	},
}

func versionOfZoneKeys(tx *store.ReadTx, command *fsmpb.Command) string {
	return versionOfKeys(tx, registry.DomainName(CommandSubject(command)))
}
