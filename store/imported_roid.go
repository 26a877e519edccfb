package store

import (
	"strconv"
	"strings"

	"cadastre/registry"
)

// metaROIDZeros is the row that holds the result of ROIDZeros, as a string of zeros and not as a
// count.
const metaROIDZeros = "roid_zeros"

// ROIDZeros returns the zeros that precede the log index in a ROID that is made from a position in
// the log. Another registry's log has the same positions, so its ROIDs could collide with new ones.
// With one zero more than any imported ROID has, a new ROID differs from all imported ROIDs, and no
// lookup is needed.
func (tx *ReadTx) ROIDZeros() string {
	zeros, _ := tx.get(tableMeta.key().tail(metaROIDZeros))
	return string(zeros)
}

// AvoidROID makes sure that no later position in the log produces the given ROID, by lengthening
// ROIDZeros if necessary.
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
