package store

import (
	"strconv"
	"strings"

	"cadastre/registry"
)

// metaROIDZeros holds the zeros themselves.
const metaROIDZeros = "roid_zeros"

// ROIDZeros returns what stands before the index in ROIDs that are made from places in the log.
// Another registry's log has the same places: with one zero more than any imported ROID has, new
// ones differ from all of those without being looked for.
func (tx *ReadTx) ROIDZeros() string {
	zeros, _ := tx.get(tableMeta.key().tail(metaROIDZeros))
	return string(zeros)
}

// AvoidROID sees to it that no later place in the log gives the ROID.
func (tx *Tx) AvoidROID(roid registry.ROID) {
	head, _, found := strings.Cut(string(roid), "_")
	if !found || len(head) < 2 || head[0] < 'A' || head[0] > 'Z' {
		return
	}
	digits := strings.TrimLeft(head[1:], "0")
	zeros := head[1 : len(head)-len(digits)]
	if index, err := strconv.ParseUint(digits, 36, 64); err == nil && index >= tx.at.Index && len(zeros) >= len(tx.ROIDZeros()) {
		tx.set(tableMeta.key().tail(metaROIDZeros), []byte(zeros+"0"))
	}
}
