package store

import (
	"bytes"
	"encoding/binary"
	"math/bits"
)

// A block of the archive holds consecutive rows of one table. Each is written as the length of its
// key, the key, the length of its value and the value. That text is then compressed:
//
//	its length
//	in turn: a count and so many bytes as they are; a repetition of bytes that came before
//
// A repetition is twice its length, plus one if a distance follows. Without one it has the distance of
// the repetition before, which is how a version goes on after a field in which it differs from the
// last. All numbers are varints.
//
// The state hash covers the text, and only sizes of the text decide which rows share a block. So
// programs may compress differently, as long as each can expand the blocks of the others.
const (
	// To find repetitions, the matchBytes bytes at each place are hashed into one of
	// 1<<matchHashBits lists. The latest matchTries places of a list are tried.
	matchBytes, matchHashBits, matchTries = 4, 13, 12
	// repeatCost and distanceCost are about the bytes that a repetition and its distance take.
	repeatCost, distanceCost = 2, 2
	// maxBlockText bounds what a damaged length can make this program allocate. No entry of the log
	// makes a row of that size.
	maxBlockText = 1 << 30
)

// storedRow is a row with its whole key.
type storedRow struct{ key, value []byte }

func (r storedRow) size() int { return len(r.key) + len(r.value) }

// encodeBlock returns the block of rows that are in the order of their keys.
func encodeBlock(rows []storedRow) []byte {
	text := make([]byte, 0, sizeOfRows(rows)+4*len(rows))
	for _, row := range rows {
		text = append(binary.AppendUvarint(text, uint64(len(row.key))), row.key...)
		text = append(binary.AppendUvarint(text, uint64(len(row.value))), row.value...)
	}
	block := compress(text)
	// check the block, because the rows are about to be deleted
	if back, ok := expand(block); !ok || !bytes.Equal(back, text) {
		corrupt("new block of the archive", errRow)
	}
	return block
}

// decodeBlock returns the rows of a block whose last row has the key.
func decodeBlock(last, block []byte) (rows []storedRow) {
	text, ok := expand(block)
	for ok && len(text) > 0 {
		var row storedRow
		if row.key, text, ok = cutCounted(text); ok {
			row.value, text, ok = cutCounted(text)
		}
		ok = ok && (len(rows) == 0 || bytes.Compare(rows[len(rows)-1].key, row.key) < 0)
		rows = append(rows, row)
	}
	if !ok || len(rows) == 0 || !bytes.Equal(rows[len(rows)-1].key, last) {
		corrupt("block of the archive", errRow)
	}
	return rows
}

// hashedBlock returns what the state hash covers of a block: its uncompressed text. A damaged block
// is returned as it is, and so gives a wrong hash.
func hashedBlock(block []byte) []byte {
	if text, ok := expand(block); ok {
		return text
	}
	return block
}

func sizeOfRows(rows []storedRow) (size int) {
	for _, row := range rows {
		size += row.size()
	}
	return size
}

// cutCounted reads a varint count from b, and returns that many of the following bytes and the
// rest.
func cutCounted(b []byte) (counted, rest []byte, ok bool) {
	count, n := binary.Uvarint(b)
	if n <= 0 || count > uint64(len(b)-n) {
		return nil, nil, false
	}
	end := n + int(count)
	return b[n:end:end], b[end:], true
}

// matcher finds earlier occurrences of the bytes at a place in a text, with hash chains. latest has
// the head of each chain, and earlier links each place to the previous one. Both hold a place plus
// one, so that 0 ends a chain.
type matcher struct {
	text    []byte
	latest  [1 << matchHashBits]int32
	earlier []int32
	// known is the first place that is in no list yet.
	known int
}

// longest returns the longest repetition that it finds at a place; its length is 0 if there is none.
func (m *matcher) longest(at int) (length, distance int) {
	if at+matchBytes > len(m.text) {
		return 0, 0
	}
	var list uint32
	for ; m.known <= at; m.known++ {
		b := m.text[m.known : m.known+matchBytes]
		list = (uint32(b[0]) | uint32(b[1])<<8 | uint32(b[2])<<16 | uint32(b[3])<<24) * 2654435761 >> (32 - matchHashBits)
		m.earlier[m.known], m.latest[list] = m.latest[list], int32(m.known+1)
	}
	for place, tries := int(m.earlier[at]), 0; place > 0 && tries < matchTries; place, tries = int(m.earlier[place-1]), tries+1 {
		if at+length == len(m.text) {
			break
		}
		if m.text[place-1+length] != m.text[at+length] {
			continue
		}
		if n := commonBytes(m.text[place-1:], m.text[at:]); n > length {
			length = n
			distance = at - (place - 1)
		}
	}
	return length, distance
}

// commonBytes returns the length of the common prefix of a and b. b must not be longer than a.
func commonBytes(a, b []byte) (n int) {
	for ; n+8 <= len(b); n += 8 {
		if differing := binary.LittleEndian.Uint64(a[n:]) ^ binary.LittleEndian.Uint64(b[n:]); differing != 0 {
			return n + bits.TrailingZeros64(differing)/8
		}
	}
	for n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

func compress(text []byte) []byte {
	m := &matcher{text: text, earlier: make([]int32, len(text))}
	out := binary.AppendUvarint(make([]byte, 0, len(text)/4), uint64(len(text)))
	written := 0
	distance := 0
	for at := 0; at < len(text); {
		length := 0
		if distance > 0 && text[at-distance] == text[at] {
			length = commonBytes(text[at-distance:], text[at:])
		}
		other, otherDistance := m.longest(at)
		isOther := other > max(length, repeatCost)+distanceCost
		if !isOther && length <= repeatCost {
			at++
			continue
		}
		out = append(binary.AppendUvarint(out, uint64(at-written)), text[written:at]...)
		if isOther {
			length = other
			distance = otherDistance
			out = binary.AppendUvarint(binary.AppendUvarint(out, uint64(2*length+1)), uint64(distance))
		} else {
			out = binary.AppendUvarint(out, uint64(2*length))
		}
		at += length
		written = at
	}
	return append(binary.AppendUvarint(out, uint64(len(text)-written)), text[written:]...)
}

// expand is the reverse of compress. It reports false for what compress cannot have made.
func expand(block []byte) (text []byte, ok bool) {
	var e expansion
	if !e.begin(block) || !e.reach(e.size+1) {
		return nil, false
	}
	return e.room[:e.size:e.size], true
}

// shortCopy is the length up to which bytes are copied by moves of a fixed size, which are
// several times as fast as a call of copy. They may write beyond the end of the text.
const shortCopy = 32

func copyShort(to, from []byte) {
	first, second := [shortCopy / 2]byte(from), [shortCopy / 2]byte(from[shortCopy/2:])
	*(*[shortCopy / 2]byte)(to) = first
	*(*[shortCopy / 2]byte)(to[shortCopy/2:]) = second
}

// shortUvarint is binary.Uvarint, with a fast path for one byte and for two.
func shortUvarint(b []byte) (value uint64, n int) {
	if len(b) > 1 && b[0]&b[1] < 0x80 {
		isLong := uint64(b[0] >> 7)
		return uint64(b[0]&0x7f) | uint64(b[1])<<7*isLong, 1 + int(isLong)
	}
	return binary.Uvarint(b)
}

// expansion is a block whose text is expanded only as far as it is needed.
type expansion struct {
	// rest is the part of the block that has not been read.
	rest []byte
	// room holds the first done bytes of the text, which has size bytes in all.
	room       []byte
	done, size int
	distance   uint64
	isEnded    bool
}

// begin starts on a block, and overwrites the text of the previous one.
func (e *expansion) begin(block []byte) (ok bool) {
	size, n := binary.Uvarint(block)
	if n <= 0 || size > maxBlockText {
		return false
	}
	*e = expansion{rest: block[n:], room: e.room, size: int(size)}
	if len(e.room) < e.size+shortCopy {
		e.room = make([]byte, e.size+shortCopy)
	}
	return true
}

// reach expands the text until it has that many bytes or ends. It reports false for what compress
// cannot have made.
func (e *expansion) reach(wanted int) (ok bool) {
	rest, room, done, distance := e.rest, e.room, e.done, e.distance
	for done < wanted && !e.isEnded {
		count, n := shortUvarint(rest)
		if n <= 0 || count > uint64(len(rest)-n) || count > uint64(e.size-done) {
			return false
		}
		if rest = rest[n:]; count <= shortCopy && len(rest) >= shortCopy {
			copyShort(room[done:], rest)
		} else {
			copy(room[done:], rest[:count])
		}
		done += int(count)
		if rest = rest[count:]; len(rest) == 0 {
			e.isEnded = true
			break
		}
		length, n := shortUvarint(rest)
		if n > 0 && length%2 == 1 {
			rest = rest[n:]
			distance, n = shortUvarint(rest)
		}
		if length /= 2; n <= 0 || distance == 0 || distance > uint64(done) || length > uint64(e.size-done) {
			return false
		}
		rest = rest[n:]
		from, end := done-int(distance), done+int(length)
		if length <= min(shortCopy, distance) {
			copyShort(room[done:], room[from:])
			done = end
		}
		for done < end { // a repetition may overlap its own output
			done += copy(room[done:end], room[from:done])
		}
	}
	e.rest, e.done, e.distance = rest, done, distance
	return !e.isEnded || done == e.size
}

// counted returns the bytes after the count at a place of the text, and the place after them.
func (e *expansion) counted(at int) (counted []byte, next int) {
	if at+binary.MaxVarintLen64 > e.done && !e.reach(at+binary.MaxVarintLen64) {
		corrupt("block of the archive", errRow)
	}
	count, n := binary.Uvarint(e.room[at:e.done])
	if n <= 0 || count > uint64(e.size-at-n) {
		corrupt("block of the archive", errRow)
	}
	if next = at + n + int(count); next > e.done && !e.reach(next) {
		corrupt("block of the archive", errRow)
	}
	return e.room[at+n : next], next
}
