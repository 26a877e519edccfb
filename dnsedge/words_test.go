package dnsedge

import (
	"bytes"
	"encoding/base32"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"cadastre/internal/dnswire"
)

// These tests compare the code that works on whole words with code that takes one octet at a time.

func TestCopyNameLowersOnlyLetters(t *testing.T) {
	for c := range 256 {
		for _, length := range []int{1, 7, 8, 9, 20, dnswire.MaxNameOctets} {
			for _, behind := range []int{0, 4, 15} {
				b := bytes.Repeat([]byte{byte(c), 'Z', 0xFF}, 100)[:length+behind]
				want := slices.Clone(b[:length])
				dnswire.Fold(want)
				q := question{asked: asked{nameLen: length}}
				if q.copyName(b); !bytes.Equal(q.name[:length], want) {
					t.Fatalf("%q became %q", b[:length], q.name[:length])
				}
			}
		}
	}
}

func TestAppendHashIsBase32Hex(t *testing.T) {
	for i := range 1000 {
		hash := hashName([]byte{byte(i), byte(i >> 8)})
		if got, want := string(appendHash(nil, hash[:])), strings.ToLower(base32.HexEncoding.EncodeToString(hash[:])); got != want {
			t.Fatalf("%x is written as %s, want %s", hash, got, want)
		}
	}
}

func TestTaggedFindsTheFirst(t *testing.T) {
	r, tags := rand.New(rand.NewPCG(1, 2)), []uint16{0, 1, 0x80, 0x100, 0x101, 0x8000, 0xFFFF}
	for range 5000 {
		items := make([]item, 1+r.IntN(12))
		for i := range items {
			items[i].tag = tags[r.IntN(len(tags))]
		}
		tag, from := tags[r.IntN(len(tags))], r.IntN(len(items)+1)
		want := from
		for want < len(items) && items[want].tag != tag {
			want++
		}
		if got := slices.Clip(makePage(items)).tagged(tag, from, len(items)); min(got, len(items)) != want {
			t.Fatalf("tag %#x from %d on in %v: at %d, want %d", tag, from, items, got, want)
		}
	}
}
