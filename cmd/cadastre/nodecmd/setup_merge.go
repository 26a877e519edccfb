package nodecmd

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// applyChoices name the settings and files about which the operator has decided.
type applyChoices struct {
	overwrite, keep []string
}

// verdict is what --apply does about a difference.
type verdict int

const (
	takeFromFile verdict = iota
	keepEdit
	keepFixed
	askOperator
)

// difference is a setting or an attachment that differs between the node and its node file.
// recorded is the value that was last applied, present is the node's value, and wanted is the
// file's value. They have the format of setupRecord, and are empty if absent.
type difference struct {
	name                      string
	isFile                    bool
	recorded, present, wanted string
}

func findDifferences(recorded, present, wanted map[string]string, isFile bool) []difference {
	names := slices.AppendSeq(slices.Collect(maps.Keys(present)), maps.Keys(wanted))
	slices.Sort(names)
	var found []difference
	for _, name := range slices.Compact(names) {
		if present[name] != wanted[name] {
			found = append(found, difference{
				name: name, isFile: isFile, recorded: recorded[name], present: present[name], wanted: wanted[name],
			})
		}
	}
	return found
}

func (d difference) String() string {
	switch {
	case !d.isFile:
		return fmt.Sprintf("%s: %s in the file, %s on this node", d.name, cmp.Or(d.wanted, "not set"), cmp.Or(d.present, "not set"))
	case d.wanted == "":
		return d.name + ": the workstation no longer sends this file"
	default:
		return d.name + ": this file differs from the workstation's"
	}
}

// isFixed reports whether setup never changes a setting, because it determines the node's identity
// or where its data and keys are.
func isFixed(key string) bool {
	return strings.HasPrefix(key, "tls.") || strings.HasPrefix(key, "keys.pkcs11.") || slices.Contains([]string{
		"node_id", "data_dir", "keys.seal_file", "gossip.key_file",
		"raft.listen", "raft.advertise", "grpc.listen", "grpc.advertise", "gossip.advertise",
	}, key)
}

// judge decides a difference by a three-way merge. Unless the setting is fixed or the operator has
// chosen, the side that has changed since the setup record was written wins. If both have changed,
// the operator must choose.
func (c *applyChoices) judge(d difference) verdict {
	switch {
	case !d.isFile && isFixed(d.name):
		return keepFixed
	case slices.Contains(c.keep, d.name):
		return keepEdit
	case slices.Contains(c.overwrite, d.name), d.present == d.recorded, d.isFile && d.present == "":
		return takeFromFile
	case d.wanted == d.recorded:
		return keepEdit
	default:
		return askOperator
	}
}
