package dnsedge

import (
	"bytes"
	"encoding/binary"
	"slices"

	"cadastre/internal/dnswire"
)

const (
	// eachOctet times a value has it in each octet of a word.
	eachOctet       = 0x01010101_01010101
	hashLabelOctets = 32 // a hash in base32hex
	// maxLinks bounds the NSEC3 records of a proof: closest encloser, next closer name, wildcard.
	maxLinks = 3
)

// denyName proves that a name does not exist and that no wildcard stands in for it. The label of the question at
// missing is the first, from the apex down, that no name of the zone has.
func (m *message) denyName(q *question, missing int) bool {
	switch {
	case !m.dnssec:
		return true
	case m.zone.denial == deniesNSEC:
		return m.denyNameNSEC(q, missing)
	}
	for i := missing + 1; i < m.apexLabel; i++ { // RFC 5155 section 7.2.1: the closest encloser that has a record
		name := q.name[q.labels[i]:q.nameLen]
		hash := hashName(name)
		if encloser, match := m.zone.chain.find(&hash); match {
			hash = hashWildcard(name)
			wildcard, _ := m.zone.chain.find(&hash)
			return m.nsec3(encloser) && m.nsec3(wildcard) && m.denyNext(q, i-1)
		}
	}
	return m.knownLink(m.zone.apexLink, m.zone.apexProof) && m.knownLink(m.zone.wildLink, m.zone.wildProof) && m.denyNext(q, m.apexLabel-1)
}

// denyNext covers the next closer name, which begins at a label of the question.
func (m *message) denyNext(q *question, i int) bool {
	l, _ := m.linkAt(q, i)
	return m.nsec3(l)
}

func hashWildcard(name []byte) nameHash {
	var b [2 + dnswire.MaxNameOctets]byte
	b[0], b[1] = 1, '*'
	return hashName(b[:2+copy(b[2:], name)])
}

// denyType proves that the name from the question's label at i on, which exists with the records of n, lacks the type
// asked for, or, at a cut, that the cut has no DS.
func (m *message) denyType(q *question, i int, n node) bool {
	switch {
	case !m.dnssec:
		return true
	case m.zone.denial == deniesNSEC:
		return m.denyTypeNSEC(q, i, n)
	case i == m.apexLabel:
		return m.knownLink(m.zone.apexLink, m.zone.apexProof)
	}
	l, match := m.linkAt(q, i)
	if match {
		return m.nsec3(l)
	}
	// With opt-out: the closest encloser that has a record, and the record that covers the name below it (RFC 5155
	// sections 7.2.4 and 7.2.7).
	for i++; i < m.apexLabel; i++ {
		above, match := m.linkAt(q, i)
		if match {
			return m.nsec3(above) && m.nsec3(l)
		}
		l = above
	}
	return m.knownLink(m.zone.apexLink, m.zone.apexProof) && m.nsec3(l)
}

// nsec3 adds a record of the chain with its signatures, unless it is there.
func (m *message) nsec3(l link) bool {
	if len(l.body) == 0 {
		return true
	}
	if m.noted(l) {
		return true
	}
	k := m.zone.chain.class(l)
	at := len(m.out)
	m.out = appendHash(append(m.out, hashLabelOctets), l.hash[:])
	m.pointer(m.apexOff)
	m.out = k.rdata(appendFixed(m.out, typeNSEC3, k.ttl, len(k.head)+hashOctets+len(k.tail)), l)
	sigs := l.body[chainBodyHead:]
	for i := range k.sigs {
		s := &k.sigs[i]
		// An owner past the reach of a pointer cannot be: proofs stand near the start of a message.
		m.pointer(at)
		out := appendFixed(m.out, typeRRSIG, s.ttl, sigHead+len(m.zone.apex)+s.bytes)
		out = binary.BigEndian.AppendUint64(out, binary.BigEndian.Uint64(s.head[:]))
		out = binary.BigEndian.AppendUint64(out, binary.BigEndian.Uint64(sigs)) // the two times
		out = append(append(out, s.tag[0], s.tag[1]), m.zone.apex...)
		m.out, sigs = append(out, sigs[sigTimes:sigTimes+s.bytes]...), sigs[sigTimes+s.bytes:]
	}
	m.counts[authority] += uint16(1 + len(k.sigs))
	return len(m.out) <= m.limit
}

// noted reports whether a record of the chain is in the message and notes that it will be. All records
// of a message are of one version of the chain, so that their places tell them apart.
func (m *message) noted(l link) bool {
	if slices.Contains(m.links[:m.nlinks], l.hash) {
		return true
	}
	m.links[m.nlinks] = l.hash
	m.nlinks++
	return false
}

// appendFixed appends what stands between owner and RDATA.
func appendFixed(dst []byte, rtype uint16, ttl uint32, rdlen int) []byte {
	dst = binary.BigEndian.AppendUint64(dst, uint64(rtype)<<48|uint64(classIN)<<32|uint64(ttl))
	return binary.BigEndian.AppendUint16(dst, uint16(rdlen))
}

// appendHash appends a hash in lower-case base32hex: five octets make eight digits.
func appendHash(dst, hash []byte) []byte {
	for ; len(hash) >= 5; hash = hash[5:] {
		v := uint64(hash[0])<<32 | uint64(binary.BigEndian.Uint32(hash[1:]))
		v = v>>20<<32 | v&0xFFFFF // spread until each digit has an octet
		v = v&0x000FFC00_000FFC00<<6 | v&0x000003FF_000003FF
		v = v&0x03E003E0_03E003E0<<3 | v&0x001F001F_001F001F
		isLetter := (v + (0x80-10)*eachOctet) >> 7 & eachOctet
		dst = binary.BigEndian.AppendUint64(dst, v+'0'*eachOctet+('a'-'0'-10)*isLetter)
	}
	return dst
}

// denyNameNSEC covers the name and the wildcard of its closest encloser (RFC 4035 section 3.1.3.2).
func (m *message) denyNameNSEC(q *question, missing int) bool {
	at, _ := m.zone.order.find(q.name[:m.apexAt])
	if !m.nsec(at) {
		return false
	}
	encloser := q.name[m.apexAt:m.apexAt]
	if missing+1 < m.apexLabel {
		encloser = q.name[q.labels[missing+1]:m.apexAt]
	}
	var b [2 + dnswire.MaxNameOctets]byte
	b[0], b[1] = 1, '*'
	wildcard, _ := m.zone.order.find(b[:2+copy(b[2:], encloser)])
	return bytes.Equal(at, wildcard) || m.nsec(wildcard)
}

// denyTypeNSEC shows the name's own NSEC record or, for an empty name, the one that covers it.
func (m *message) denyTypeNSEC(q *question, i int, n node) bool {
	if len(n.rrs.rrset(typeNSEC)) > 0 {
		off := m.apexAt
		if i < m.apexLabel {
			off = int(q.labels[i])
		}
		return m.set(authority, headerOctets+off, nil, n.rrs, typeNSEC)
	}
	at, _ := m.zone.order.find(q.name[q.labels[i]:m.apexAt])
	return m.nsec(at)
}

// nsec adds the NSEC record of the name at a key with its signatures.
func (m *message) nsec(key []byte) bool {
	n, ok := m.zone.names.find(key)
	if !ok {
		return true
	}
	var b [dnswire.MaxNameOctets]byte
	owner := append(append(b[:0], key...), m.zone.apex...)
	return m.set(authority, 0, owner, n.rrs, typeNSEC)
}
