package fsm_test

import (
	"fmt"
	"io"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// Keys of the zone in the court: one that signs it, and one that stands by.
const (
	activeKey  = "11111111111111111111111111111111"
	standbyKey = "22222222222222222222222222222222"
	freshKey   = "33333333333333333333333333333333"
	spareKey   = "44444444444444444444444444444444"
)

func keySteps() []string {
	return []string{
		`operator zone_key_add {"tld": "example", "id": "` + activeKey + `", "role": 3, "algorithm": 15, "public_key": "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=", "rolling": true}`,
		`system zone_key_step {"tld": "example", "moves": [{"id": "` + activeKey + `", "from": 1, "to": 5}]}`,
		`operator zone_key_add {"tld": "example", "id": "` + standbyKey + `", "role": 3, "algorithm": 15, "public_key": "AgICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgI=", "rolling": true, "replaces": "` + activeKey + `"}`,
		`operator zone_key_add {"tld": "example", "id": "` + spareKey + `", "role": 3, "algorithm": 15, "public_key": "BAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQ="}`,
		`system zone_hold {"tld": "launch", "base_serial": 0, "limit": "too many leave"}`,
	}
}

func keyAttempts() []attempt {
	return []attempt{
		{"zone_key_add", "a new key", rightAutomatic, `{"tld": "example", "id": "` + freshKey + `", "role": 2, "algorithm": 15, "public_key": "AwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwM="}`},
		{"zone_key_add", "a key of no zone", rightAutomatic, `{"tld": "absent", "id": "` + freshKey + `", "role": 2, "algorithm": 15, "public_key": "AwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwM="}`},
		{"zone_key_import", "a key of another signer", rightOperator, `{"tld": "example", "foreign": [{"id": "` + freshKey + `", "role": 2, "algorithm": 15, "public_key": "AwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwM="}]}`},
		{"zone_key_step", "a key that stands by", rightSystem, `{"tld": "example", "moves": [{"id": "` + standbyKey + `", "from": 1, "to": 3}]}`},
		{"zone_key_step", "the key that the zone rests on", rightSystem, `{"tld": "example", "moves": [{"id": "` + activeKey + `", "from": 5, "to": 6}]}`},
		{"zone_key_ds_seen", "a key that signs", rightAutomatic, `{"tld": "example", "id": "` + activeKey + `"}`},
		{"zone_key_ds_seen", "a key that stands by", rightAutomatic, `{"tld": "example", "id": "` + standbyKey + `"}`},
		{"zone_ds_missing", "a key that signs", rightSystem, `{"tld": "example", "id": "` + activeKey + `"}`},
		{"zone_ds_missing", "a zone", rightSystem, `{"tld": "example"}`},
		{"zone_ds_ttl_seen", "a zone", rightSystem, `{"tld": "example", "ttl_seconds": 172800}`},
		{"zone_walked", "a zone whose parent is watched", rightSystem, `{"tld": "watched"}`},
		{"zone_walked", "another zone", rightSystem, `{"tld": "example"}`},
		{"zone_key_ds_removed", "a spare key", rightOperator, `{"tld": "example", "id": "` + spareKey + `"}`},
		{"zone_key_retire", "a key that stands by", rightOperator, `{"tld": "example", "id": "` + standbyKey + `"}`},
		{"zone_hold", "a zone", rightSystem, `{"tld": "example", "base_serial": 0, "limit": "too many leave"}`},
		{"zone_hold", "a zone at another serial", rightSystem, `{"tld": "example", "base_serial": 7, "limit": "too many leave"}`},
		{"zone_release", "a zone that is not held", rightAutomatic, `{"tld": "example"}`},
		{"zone_release", "a zone that is held", rightAutomatic, `{"tld": "launch"}`},
		{"zone_keys_adopt", "a zone", rightOffline, `{"tld": "example"}`},
		{"numbers_raise", "the ledger", rightOffline, `{"floor": 1000}`},
		{"periods_resume", "the cluster", rightOperator, `{}`},
		{"lost_time_hold", "a name", rightOffline, `{"sales": [{"name": "lost.example", "registrar": "sponsor"}]}`},
		{"lost_time_release", "a kept name", rightOperator, `{"name": "lost.example"}`},
		{"zone_ds_gone", "a zone", rightOperator, `{"tld": "example"}`},
		{"zone_key_retire", "the key that the zone rests on", rightOperator, `{"tld": "example", "id": "` + activeKey + `"}`},
	}
}

// showKeys names the keys of a zone by the first digit of their ids.
func showKeys(out io.Writer, tx *store.ReadTx, tld registry.DomainName) {
	for _, k := range tx.ZoneKeys(tld) {
		line := fmt.Sprintf("%s %s%d %s", k.ID[:1], k.Role, k.Algorithm, k.State)
		if !k.DSSeenAt.IsZero() {
			line += " ds=" + k.DSSeenAt.Format(time.RFC3339)
		}
		if !k.DSMissingAt.IsZero() {
			line += " ds_missing=" + k.DSMissingAt.Format(time.RFC3339)
		}
		if k.Emergency {
			line += " emergency"
		}
		_, _ = fmt.Fprintln(out, line) // into memory
	}
}
