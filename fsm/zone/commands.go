package zone

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// commands are the commands about zones and their keys.
var commands = map[protoreflect.Name]core.Row{
	"zone_publish": {
		Title: "Zone published", Since: 4, From: core.FromCluster, Relay: core.LeaderOnly(), Traits: core.IsVital,
		Target:  core.About(registry.KindTLD, (*fsmpb.ZonePublish).GetTld),
		Handler: core.Handle(checkZonePublish, zonePublish),
	},
	"zone_hold": {
		Title: "Zone publication paused", Since: 4, From: core.FromCluster, Relay: core.LeaderOnly(),
		Target:  core.About(registry.KindTLD, (*fsmpb.ZoneHold).GetTld),
		Event:   core.ClusterEvent{Text: "Publication of the zone @ was paused: too many names were about to leave it"},
		Handler: core.Handle(checkZoneHold, zoneHold),
	},
	"zone_release": {
		Title: "Zone publication resumed", Since: 4, From: core.FromCluster | core.FromOperator, Relay: core.LeaderOnly(),
		Target:  core.About(registry.KindTLD, (*fsmpb.ZoneRelease).GetTld),
		Event:   core.ClusterEvent{Text: "Publication of the zone @ was resumed"},
		Second:  core.Never(core.ChangesNoObject),
		Handler: core.Handle(checkZoneRelease, zoneRelease),
	},
	"zone_serial_raise": {
		Title: "Serial raised", Since: 5, From: core.FromOperator | core.FromOffline,
		Target:  core.About(registry.KindTLD, (*fsmpb.ZoneSerialRaise).GetTld),
		Second:  core.SecondPerson{Request: "Raise the serial of", Groups: core.Always(registry.ApproveKeys), Version: versionOfZoneKeys},
		Handler: core.Handle(checkZoneSerialRaise, zoneSerialRaise),
	},
	"zone_key_add": {
		Title: "Key created", Since: 4, From: core.FromCluster | core.FromOperatorCall, Relay: core.LeaderOnly(),
		Target:  core.About(registry.KindTLD, (*fsmpb.ZoneKeyAdd).GetTld),
		Event:   core.ClusterEvent{Text: "A key was made for @"},
		Second:  core.Never(core.SentByCall),
		Handler: core.Handle(checkZoneKeyAdd, zoneKeyAdd),
	},
	"zone_key_import": {
		Title: "Key imported", Since: 5, From: core.FromOperatorCall, Traits: core.IsImport,
		Target:  core.About(registry.KindTLD, (*fsmpb.ZoneKeyImport).GetTld),
		Second:  core.SecondPerson{Request: "Import a key for", Groups: core.Always(registry.ApproveKeys), Version: versionOfZoneKeys},
		Handler: core.Handle(checkZoneKeyImport, zoneKeyImport),
	},
	"zone_keys_adopt": {
		Title: "Keys taken from the disk by a restore", Since: 6, From: core.FromOffline,
		Target:  core.About(registry.KindTLD, (*fsmpb.ZoneKeysAdopt).GetTld),
		Handler: core.Handle(checkZoneKeysAdopt, zoneKeysAdopt),
	},
	"zone_key_step": {
		Title: "Key rollover advanced", Since: 4, From: core.FromCluster, Relay: core.LeaderOnly(),
		Target:  core.About(registry.KindTLD, (*fsmpb.ZoneKeyStep).GetTld),
		Handler: core.Handle(checkZoneKeyStep, zoneKeyStep),
	},
	"zone_key_ds_seen": {
		Title: "DS record seen at the parent", Since: 4, From: core.FromCluster | core.FromOperator, Relay: core.LeaderOnly(),
		Target:  core.About(registry.KindTLD, (*fsmpb.ZoneKeyDSSeen).GetTld),
		Second:  core.SecondPerson{Request: "Confirm the parent's DS record of", Groups: core.Always(registry.ApproveKeys), Version: versionOfZoneKeys},
		Handler: core.Handle(checkZoneKeyDSSeen, zoneKeyDSSeen),
	},
	"zone_key_ds_removed": {
		Title: "A key's DS record removed at the parent", Since: 9, From: core.FromOperator,
		Target: core.About(registry.KindTLD, (*fsmpb.ZoneKeyDSRemoved).GetTld),
		Second: core.SecondPerson{
			Request: "Confirm that the parent no longer points to an unused key of",
			Groups:  core.Always(registry.ApproveKeys), Version: versionOfZoneKeys,
		},
		Handler: core.Handle(checkZoneKeyDSRemoved, zoneKeyDSRemoved),
	},
	"zone_key_retire": {
		Title: "Key retired", Since: 4, From: core.FromOperator,
		Target:  core.About(registry.KindTLD, (*fsmpb.ZoneKeyRetire).GetTld),
		Second:  core.SecondPerson{Request: "Retire a key of", Groups: core.Always(registry.ApproveKeys), Version: versionOfZoneKeys},
		Handler: core.Handle(checkZoneKeyRetire, zoneKeyRetire),
	},
	"zone_ds_gone": {
		Title: "DS record gone from the parent", Since: 4, From: core.FromOperator,
		Target:  core.About(registry.KindTLD, (*fsmpb.ZoneDSGone).GetTld),
		Second:  core.SecondPerson{Request: "Confirm that the parent has no DS record of", Groups: core.Always(registry.ApproveKeys), Version: versionOfZoneKeys},
		Handler: core.Handle(core.CheckTLD, zoneDSGone),
	},
	"zone_ds_missing": {
		Title: "DS record missing at the parent", Since: 5, From: core.FromCluster, Relay: core.LeaderOnly(),
		Target:  core.About(registry.KindTLD, (*fsmpb.ZoneDSMissing).GetTld),
		Handler: core.Handle(checkZoneDSMissing, zoneDSMissing),
	},
	"zone_ds_ttl_seen": {
		Title: "TTL of the DS record seen at the parent", Since: registry.LevelSeenDSTTL, From: core.FromCluster, Relay: core.LeaderOnly(),
		Target:  core.About(registry.KindTLD, (*fsmpb.ZoneDSTTLSeen).GetTld),
		Handler: core.Handle(checkZoneDSTTLSeen, zoneDSTTLSeen),
	},
	"zone_walked": {
		Title: "Name servers of the zone checked", Since: registry.LevelLiveZones, From: core.FromCluster, Relay: core.LeaderOnly(),
		Target:  core.About(registry.KindTLD, (*fsmpb.ZoneWalked).GetTld),
		Handler: core.Handle(checkZoneWalked, zoneWalked),
	},
}

func versionOfZoneKeys(tx *store.ReadTx, command core.Command) string {
	return core.VersionOfKeys(tx, registry.DomainName(command.Target()))
}
