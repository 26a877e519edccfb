package dnsedge

import (
	"bufio"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"cadastre/internal/dnswire"
)

// A saved zone has its pages as they are in memory, so that reading it parses no record:
//
//	sections, index (JSON), length of the index(4), CRC-32C of the index(4)
//
// A section has pages and then the length(4) of each. It is read into one block, and holds one of
// the groups that are moved together (compact.go), so that the block is freed when its group moves.
// The groups of the names come first, then those of the NSEC3 chain, then the order of NSEC owners.
const (
	savedFormat  = 1
	savedTrailer = 8
	savedLength  = 4
	// maxSavedIndex bounds the index, which has at most maxChainClasses classes.
	maxSavedIndex = 64 << 20
	// savedBuffer is how much is written at a time.
	savedBuffer = 1 << 20
)

var errSavedDamaged = errors.New("the file is damaged")

// savedIndex describes a saved zone.
type savedIndex struct {
	Format int
	TLD    string
	Serial uint32
	// Mark is what SaveConfig.Mark returned for the serial.
	Mark string

	Seed                    tableSeed
	NamePages               int
	NameGroups, ChainGroups int
	ChainPages              [chainDirs]int // of each directory
	Classes                 []savedClass
	Sections                []savedSection
}

type savedSection struct {
	At            int64
	Octets, Pages int
	Sum           uint32
}

// savedClass is a chainClass, and savedSig a chainSig.
type savedClass struct {
	TTL        uint32
	Head, Tail []byte
	Sigs       []savedSig
}

type savedSig struct {
	TTL   uint32
	Head  [8]byte
	Tag   [2]byte
	Bytes int
}

func savedSum(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

// save writes the zone.
func (z *Zone) save(w io.Writer, mark string, groupOctets int) error {
	x := &savedIndex{Format: savedFormat, TLD: z.tld, Serial: z.serial, Mark: mark, Seed: z.names.seed, NamePages: z.names.pages,
		NameGroups: groupsOf(z.names.octets, z.names.pages, groupOctets), ChainGroups: groupsOf(z.chain.octets, chainDirs, groupOctets)}
	for i, d := range &z.chain.dirs {
		if d != nil {
			x.ChainPages[i] = len(d.pages)
		}
	}
	for _, k := range z.chain.classes {
		class := savedClass{TTL: k.ttl, Head: k.head, Tail: k.tail}
		for _, s := range k.sigs {
			class.Sigs = append(class.Sigs, savedSig{s.ttl, s.head, s.tag, s.bytes})
		}
		x.Classes = append(x.Classes, class)
	}
	var at int64
	buffer := bufio.NewWriterSize(nil, savedBuffer)
	for i := range x.NameGroups + x.ChainGroups + 1 {
		sum := crc32.New(crc32.MakeTable(crc32.Castagnoli))
		buffer.Reset(io.MultiWriter(w, sum))
		section := savedSection{At: at}
		var lengths []byte
		x.eachPage(z, i, func(p *[]byte) {
			_, _ = buffer.Write(*p) // Flush returns the error
			lengths = binary.BigEndian.AppendUint32(lengths, uint32(len(*p)))
			section.Pages, section.Octets = section.Pages+1, section.Octets+len(*p)+savedLength
		})
		_, _ = buffer.Write(lengths)
		if err := buffer.Flush(); err != nil {
			return err
		}
		section.Sum = sum.Sum32()
		x.Sections = append(x.Sections, section)
		at = at + int64(section.Octets)
	}
	index, err := json.Marshal(x)
	if err != nil {
		return err
	}
	_, err = w.Write(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(index, uint32(len(index))), savedSum(index)))
	return err
}

// eachPage calls fn with the place of each page of a section.
func (x *savedIndex) eachPage(z *Zone, section int, fn func(p *[]byte)) {
	switch group := section - x.NameGroups; {
	case group < 0:
		for i := section; i < z.names.pages; i += x.NameGroups {
			fn((*[]byte)(&z.names.dirs[i/pagesPerDir][i%pagesPerDir]))
		}
	case group < x.ChainGroups:
		for _, d := range z.chain.dirs[group*chainDirs/x.ChainGroups : (group+1)*chainDirs/x.ChainGroups] {
			for i := 0; d != nil && i < len(d.pages); i++ {
				fn((*[]byte)(&d.pages[i]))
			}
		}
	default:
		for i := range z.order.pages {
			fn((*[]byte)(&z.order.pages[i]))
		}
	}
}

// readSavedIndex reads the index of a file of the given size.
func readSavedIndex(r io.ReaderAt, size int64) (*savedIndex, error) {
	var trailer [savedTrailer]byte
	if size < savedTrailer {
		return nil, errSavedDamaged
	}
	if _, err := r.ReadAt(trailer[:], size-savedTrailer); err != nil {
		return nil, err
	}
	length := int64(binary.BigEndian.Uint32(trailer[:]))
	if length > min(size-savedTrailer, maxSavedIndex) {
		return nil, errSavedDamaged
	}
	index := make([]byte, length)
	at := size - savedTrailer - length
	if _, err := r.ReadAt(index, at); err != nil {
		return nil, err
	}
	x := new(savedIndex)
	if savedSum(index) != binary.BigEndian.Uint32(trailer[4:]) || json.Unmarshal(index, x) != nil {
		return nil, errSavedDamaged
	}
	if x.Format != savedFormat {
		return nil, fmt.Errorf("the file has format %d, not %d", x.Format, savedFormat)
	}
	return x, nil
}

// readZone reads the sections, on all processors.
func (x *savedIndex) readZone(ctx context.Context, r io.ReaderAt) (*Zone, error) {
	z, err := x.emptyZone()
	if err != nil {
		return nil, err
	}
	err = inParallel(len(x.Sections), func(i int) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		section := x.Sections[i]
		block := newHugeBlock(section.Octets)
		if _, err := r.ReadAt(block, section.At); err != nil {
			return err
		}
		if savedSum(block) != section.Sum {
			return errSavedDamaged
		}
		lengths := block[len(block)-savedLength*section.Pages:]
		x.eachPage(z, i, func(p *[]byte) {
			if end := binary.BigEndian.Uint32(lengths); end > 0 {
				*p, block = block[:end:end], block[end:]
			}
			lengths = lengths[savedLength:]
		})
		return nil
	})
	if err != nil {
		return nil, err
	}
	z.count()
	return z, z.readApex()
}

// emptyZone makes a zone with places for all pages.
func (x *savedIndex) emptyZone() (*Zone, error) {
	apex, err := dnswire.Name(x.TLD)
	if err != nil {
		return nil, err
	}
	z := &Zone{tld: x.TLD, apex: apex, labels: dnswire.CountLabels(apex), names: &table{seed: x.Seed, pages: x.NamePages}, chain: new(chain),
		order: &order{pages: make([]orderPage, x.Sections[len(x.Sections)-1].Pages)}}
	for range (x.NamePages + pagesPerDir - 1) / pagesPerDir {
		z.names.dirs = append(z.names.dirs, new(dir))
	}
	for i, pages := range &x.ChainPages {
		if pages > 0 {
			z.chain.dirs[i] = &chainDir{pages: make([]chainPage, pages)}
		}
	}
	for _, k := range x.Classes {
		class := &chainClass{ttl: k.TTL, head: k.Head, tail: k.Tail}
		for _, s := range k.Sigs {
			class.sigs = append(class.sigs, chainSig{s.TTL, s.Head, s.Tag, s.Bytes})
		}
		z.chain.classes = append(z.chain.classes, class)
	}
	return z, nil
}

// count sets the totals of a zone whose pages were read.
func (z *Zone) count() {
	for i := range z.names.pages {
		p := z.names.page(i)
		z.names.nodes, z.names.octets = z.names.nodes+p.count(), z.names.octets+len(p)
	}
	for _, d := range &z.chain.dirs {
		if d == nil {
			continue
		}
		for _, p := range d.pages {
			d.records += p.count()
		}
		z.chain.records, z.chain.octets = z.chain.records+d.records, z.chain.octets+d.octets()
	}
	for _, p := range z.order.pages {
		z.order.names += p.count()
	}
}
