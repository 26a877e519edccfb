package console

import (
	"cadastre/query/listing"
	"cadastre/registry"
)

// nameScan calls visit for the stored names after the given one, in order, until it returns false.
type nameScan func(after string, visit func(name string, makeRow func() row) bool)

// eachWithPrefix does the work of list.Each for the names of a scan that match a prefix.
func eachWithPrefix(prefix listing.Prefix, after string, yield func(row) bool, scan nameScan) (stop error) {
	read := 0
	wantsMore := true
	for _, names := range prefix.Ranges() {
		scan(names.Start(after), func(name string, makeRow func() row) bool {
			if !names.Has(name) {
				return false
			}
			wantsMore = !prefix.Matches(name) || yield(makeRow())
			if read++; wantsMore && read == maxScannedRows {
				wantsMore = false
				stop = &scanStop{Cursor: name, Message: "Read as many names as one search may."}
			}
			return wantsMore
		})
		if !wantsMore {
			break
		}
	}
	return stop
}

// storedName converts a whole name that was typed into a filter to its stored form. Any other text
// stays as it is, and so matches no name.
func storedName(typed string) registry.DomainName {
	name, err := registry.ParseTypedName(typed)
	if err != nil {
		return registry.DomainName(typed)
	}
	return name
}
