package store

import (
	"slices"
	"strings"

	"cadastre/registry"
)

// tableEndedName has the domains, hosts and contacts that lost their names, by time, from
// registry.LevelArchive on. With it, a walk over the state of a recent past need not read all names
// that there ever were.
const tableEndedName table = 0x16 // entry, kind, name, ROID

// maxEndedNames limits the ended names that a walk sorts in memory. It is what ten million names
// lose in three months.
const maxEndedNames = 500_000

// holder is an object with a name that it has or had.
type holder struct {
	name string
	roid registry.ROID
}

// noteEnded records that an object loses its name now. name is as for noteName.
func (tx *Tx) noteEnded(kind registry.ObjectKind, name string, roid registry.ROID) {
	if tx.FeatureLevel() >= registry.LevelArchive {
		tx.set(append(tableEndedName.key().uint(tx.at.Index), byte(kind)).str(name).tail(string(roid)), nil)
	}
}

// endedNames returns, by name, the objects of a kind that may have lost their names since the
// instant of p. It reports false if they are too many, or if the index does not reach back that
// far.
func (p *Past) endedNames(kind registry.ObjectKind) (ended []holder, isKnown bool) {
	p.tx.scan(tableEndedName.key(), nil, func(rest, _ []byte) bool {
		isKnown = decodeUint("ended name", rest[:min(len(rest), 8)]) <= p.sure
		return false
	})
	if !isKnown {
		return nil, false
	}
	p.tx.scan(tableEndedName.key(), tableEndedName.key().uint(p.sure+1), func(rest, _ []byte) bool {
		name, roid := cutKey("ended name", skipBytes(rest, 8+1))
		if registry.ObjectKind(rest[8]) == kind {
			ended = append(ended, holder{name: name, roid: registry.ROID(roid)})
		}
		return len(ended) <= maxEndedNames
	})
	if len(ended) > maxEndedNames {
		return nil, false
	}
	slices.SortStableFunc(ended, func(a, b holder) int { return strings.Compare(a.name, b.name) })
	return ended, true
}

// eachPossibleHolder calls fn, by name and until fn returns false, for at least those hosts or
// contacts that had a name at the instant of p. It may pass an object more than once.
func (p *Past) eachPossibleHolder(kind registry.ObjectKind, fn func(name string, roid registry.ROID) bool) {
	ended, isKnown := p.endedNames(kind)
	if !isKnown {
		p.eachNamed(kind, func(name string, _ uint64, roid registry.ROID) bool { return fn(name, roid) })
		return
	}
	objects := tableContact
	goesOn := true
	if kind == registry.KindHost {
		objects = tableHost
	}
	p.tx.scan(objects.key(), nil, func(name, value []byte) bool {
		for ; goesOn && len(ended) > 0 && ended[0].name <= string(name); ended = ended[1:] {
			goesOn = fn(ended[0].name, ended[0].roid)
		}
		goesOn = goesOn && fn(string(name), roidOfObject(value))
		return goesOn
	})
	for ; goesOn && len(ended) > 0; ended = ended[1:] {
		goesOn = fn(ended[0].name, ended[0].roid)
	}
}

// roidOfObject returns the ROID in the row of an object. It decodes only the first of objectFields.
func roidOfObject(row []byte) registry.ROID {
	d := decoder{b: row}
	if !d.next() || d.num != 1 {
		corrupt("object", errRow)
	}
	return registry.ROID(d.raw)
}
