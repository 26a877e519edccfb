package dnsedge

import "encoding/binary"

const cacheLine = 64 // octets, on most processors

// lookahead is a query with the place of its answer in the zone. The steps that find it are taken for all queries of a
// batch in turn: what they read lies anywhere in memory, and the processor then waits for many queries at once.
type lookahead struct {
	q     question
	rcode uint16
	place
}

// place is where a question leads. It aliases pages of the zone, and is cleared once the answer is made.
type place struct {
	zone *Zone // nil: none of ours
	apex int   // index of the first label of its apex

	keyAt, keyEnd int // where the name right below the apex is in the question's; 0, 0: there is none
	bucket        int
	tag           uint16
	page          page
	hash          nameHash
	dir           *chainDir
	hashes        chainPage
	found

	warm byte // keeps reads from being left out that are done to fetch memory
}

// found is what the zone has of the name right below the apex, which nearly all questions of a TLD need.
type found struct {
	node   node
	exists bool
	// With NSEC3, the record at or before its hash, and whether it is that of the hash.
	link   link
	hashed bool
	match  bool
}

// read takes the query apart and hashes the name right below the apex.
func (a *lookahead) read(query []byte, view *View) {
	a.q.asked, a.place = asked{}, place{}
	if len(query) < headerOctets || query[2]&bitQR != 0 {
		return
	}
	a.rcode = a.q.parse(query)
	q := &a.q
	if a.rcode != rcodeNoError || query[2]&bitOpcode != 0 || q.end == headerOctets || q.qclass != classIN {
		return
	}
	if a.zone, a.apex = view.find(q); a.zone == nil || a.apex == 0 {
		return
	}
	at, end := int(q.labels[a.apex-1]), q.nameLen-1
	if a.apex < q.nlabels {
		end = int(q.labels[a.apex])
	}
	a.keyAt, a.keyEnd = at, end
	t := a.zone.names
	h := t.hash(q.name[at:end])
	a.bucket, a.tag = address(h, t.pages), tagOf(h)
	if q.dnssecOK && a.zone.denial == deniesNSEC3 {
		a.hash, a.hashed = hashName(q.name[at:q.nameLen]), true
	}
}

// locate finds the page of the name and the directory of its hash.
func (a *lookahead) locate() {
	if a.keyEnd == 0 {
		return
	}
	a.page = a.zone.names.page(a.bucket)
	if a.hashed {
		a.dir = a.zone.chain.dirs[chainDirOf(&a.hash)]
	}
}

// touch reads the tags and offsets of the name's page, and finds the page of its hash.
func (a *lookahead) touch() {
	if n := len(a.page); n > 0 {
		a.warm += a.page[0] + a.page[min(n-1, pageHead+(pageTag+pageOffset)*nodesPerPage)]
	}
	if a.dir != nil {
		a.hashes = a.dir.pages[a.dir.page(&a.hash)]
	}
}

// approach reads the node that has the name's tag, and the start of the page of its hash. Nothing
// here depends on what it reads, so the processor does not wait for it.
func (a *lookahead) approach() {
	if len(a.hashes) > 0 {
		a.warm += a.hashes[0]
	}
	count := a.page.count()
	if i := a.page.tagged(a.tag, 0, count); i < count {
		at := int(binary.BigEndian.Uint32(a.page[pageHead+pageTag*count+pageOffset*i:]))
		a.warm += a.page[at] + a.page[min(len(a.page)-1, at+cacheLine)]
	}
}

// aim reads where the search among the hashes will begin.
func (a *lookahead) aim() {
	if count := a.hashes.count(); count > 0 {
		i := guess(&a.hash, a.dir.bits(), count)
		a.warm += a.hashes[chainPageHead+hashOctets*max(0, i-1)] + a.hashes[chainPageHead+hashOctets*(i+1)] + a.hashes[chainPageHead+hashOctets*count+chainOffset*i]
	}
}

// find searches the pages.
func (a *lookahead) find() {
	if a.keyEnd == 0 {
		return
	}
	a.node, a.exists = a.page.find(a.tag, a.q.name[a.keyAt:a.keyEnd])
	if a.hashed {
		a.link, a.match = a.zone.chain.find(&a.hash)
	}
}

// fetch reads where the records begin and end.
func (a *lookahead) fetch() {
	if n := len(a.node.rrs); n > 0 {
		a.warm += a.node.rrs[0] + a.node.rrs[n-1]
	}
	if n := len(a.link.body); n > 0 {
		a.warm += a.link.body[0] + a.link.body[n/2] + a.link.body[n-1]
	}
}

// lookAhead takes all steps for a batch whose queries were read.
func lookAhead(batch []lookahead) {
	for i := range batch {
		batch[i].locate()
	}
	for i := range batch {
		batch[i].touch()
	}
	for i := range batch {
		batch[i].approach()
	}
	for i := range batch {
		batch[i].aim()
	}
	for i := range batch {
		batch[i].find()
	}
	for i := range batch {
		batch[i].fetch()
	}
}

// lookUp finds the name from the question's label at i on.
func (m *message) lookUp(q *question, i int) (node, bool) {
	if i == m.apexLabel-1 {
		return m.found.node, m.found.exists
	}
	return m.zone.names.find(q.name[q.labels[i]:m.apexAt])
}

// linkAt finds the record at or before the hash of the name from the question's label at i on.
func (m *message) linkAt(q *question, i int) (link, bool) {
	if i == m.apexLabel-1 && m.found.hashed {
		return m.found.link, m.found.match
	}
	hash := hashName(q.name[q.labels[i]:q.nameLen])
	return m.zone.chain.find(&hash)
}
