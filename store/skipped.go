package store

// metaSkipped begins the names of rows that say which entries every node has skipped.
const metaSkipped = "skipped/"

func skippedKey(index uint64) key { return tableMeta.key().tail(metaSkipped).uint(index) }

// RecordSkipped notes that the present entry is skipped.
func (tx *Tx) RecordSkipped(digest string) { tx.set(skippedKey(tx.at.Index), []byte(digest)) }

// Skipped returns the digest of an entry that was skipped, "" if it was not.
func (tx *ReadTx) Skipped(index uint64) string {
	digest, _ := tx.get(skippedKey(index))
	return string(digest)
}
