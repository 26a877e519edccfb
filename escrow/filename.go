package escrow

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
)

// FileName holds the parts of a deposit's file name.
type FileName struct {
	TLD  registry.DomainName
	Date string // YYYY-MM-DD
	Type Type
	// Part numbers the files of a deposit from 1. Resend is the number of times that the deposit
	// was made again.
	Part, Resend uint64
	// Registrar is set for a deposit that has only this registrar's names, and is "" otherwise.
	Registrar registry.RegistrarID
}

// NewFileName returns the name of the file for a deposit.
func NewFileName(request *Request, watermark time.Time) FileName {
	return FileName{
		TLD: request.TLD, Date: watermark.UTC().Format(time.DateOnly), Type: request.Type, Part: 1, Resend: uint64(request.Resend), Registrar: request.Registrar,
	}
}

// String returns the file name without an extension.
func (n FileName) String() string {
	name := fmt.Sprintf("%s_%s_%s_S%d_R%d", n.TLD, n.Date, n.Type, n.Part, n.Resend)
	if n.Registrar != "" {
		name += "_" + string(n.Registrar)
	}
	return name
}

// Files returns the names of the files of a packed deposit, in the order in which they are to
// appear at the recipient. The signatures come first, since recipients watch for the .ryde files.
func (n FileName) Files(parts uint32) (names []string) {
	for _, ending := range []string{".sig", ".ryde"} {
		for n.Part = 1; n.Part <= uint64(parts); n.Part++ {
			names = append(names, n.String()+ending)
		}
	}
	return names
}

// ParseFileName parses the name of a deposit's file, with or without an extension.
func ParseFileName(name string) (FileName, error) {
	form := regexp.MustCompile(`^([a-z0-9.-]+)_(\d{4}-\d\d-\d\d)_(full|diff|thin)_S([1-9]\d{0,5})_R(\d{1,5})(?:_([A-Za-z0-9_-]{3,16}))?(?:\.\w+)*$`)
	match := form.FindStringSubmatch(name)
	if match == nil {
		return FileName{}, fmt.Errorf("%q is not named as deposits are: TLD_YYYY-MM-DD_TYPE_S1_R0", name)
	}
	if _, err := time.Parse(time.DateOnly, match[2]); err != nil {
		return FileName{}, fmt.Errorf("%q has no date: %w", name, err)
	}
	out := FileName{TLD: registry.DomainName(match[1]), Date: match[2], Type: Type(match[3]), Registrar: registry.RegistrarID(match[6])}
	_, err := fmt.Sscan(strings.Join(match[4:6], " "), &out.Part, &out.Resend)
	return out, err
}

// GroupFiles groups paths by deposit, in the order in which the deposits are first named. The parts
// of a packed deposit (.ryde) are pieces of one message, and are returned in order; it is an error
// if a part before the last is missing. Other files that a shell pattern tends to match are left
// out: signatures, tables, reports and unfinished uploads.
func GroupFiles(paths []string) ([][]string, error) {
	var groups [][]string
	places := map[string]int{}
	parts := map[string]uint64{}
	for _, path := range paths {
		name, err := ParseFileName(filepath.Base(path))
		if slices.Contains([]string{".sig", ".csv", ".rep", ".skipped", ".part"}, filepath.Ext(strings.TrimSuffix(path, ".gz"))) || parts[path] != 0 {
			continue
		}
		if err != nil || filepath.Ext(path) != ".ryde" {
			groups = append(groups, []string{path})
			parts[path] = 1
			continue
		}
		parts[path] = name.Part
		name.Part = 1
		first := filepath.Join(filepath.Dir(path), name.String())
		if _, found := places[first]; !found {
			places[first] = len(groups)
			groups = append(groups, nil)
		}
		groups[places[first]] = append(groups[places[first]], path)
	}
	for _, group := range groups {
		slices.SortFunc(group, func(a, b string) int { return cmp.Compare(parts[a], parts[b]) })
		for i, path := range group {
			if parts[path] != uint64(i+1) {
				return nil, fmt.Errorf("%s is a part of a deposit whose part S%d is missing: name all of them", path, i+1)
			}
		}
	}
	return groups, nil
}
