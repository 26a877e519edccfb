package publisher_test

import (
	"bytes"
	"encoding/hex"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
	"cadastre/zone/dnssec"
	"cadastre/zone/publisher"
)

func shortDigest() []byte { return bytes.Repeat([]byte{0xab}, 31) }

func (n *signingNode) asStaff(t *testing.T, c *fsmpb.Command) {
	t.Helper()
	c.Actor, c.Reason = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "op"}, "an order"
	n.mustPropose(t, c)
}

// newMistypedNode has botnet.example redirected with a DS record that lacks a byte, as feature
// level 5 allows, and with the given good ones.
func newMistypedNode(t *testing.T, good ...*fsmpb.DelegationSigner) *signingNode {
	n := newSigningNode(t, registry.SigningPolicy{Denial: registry.DenialNSEC})
	n.asStaff(t, &fsmpb.Command{Body: &fsmpb.Command_FeatureLevelRaise{FeatureLevelRaise: &fsmpb.FeatureLevelRaise{Level: 5}}})
	n.addDelegation(t, "botnet")
	n.settle(t)
	n.asStaff(t, &fsmpb.Command{Body: &fsmpb.Command_CaseOpen{CaseOpen: &fsmpb.CaseOpen{Id: "C-1", Type: registry.CaseCourt, Names: []string{"botnet.example"}}}})
	n.asStaff(t, &fsmpb.Command{Body: &fsmpb.Command_CaseAct{CaseAct: &fsmpb.CaseAct{
		Id: "C-1", Redirect: &fsmpb.NameServerSet{Names: []string{"ns.sinkhole.net"}},
		Ds: append(good, &fsmpb.DelegationSigner{KeyTag: 12345, Algorithm: 13, DigestType: 2, Digest: shortDigest()}),
	}}})
	n.settle(t)
	return n
}

func (n *signingNode) leftOut(t *testing.T) (sentences []string) {
	t.Helper()
	if err := n.View(func(tx *store.ReadTx) error { sentences = dnssec.LeftOut(tx)["example"]; return nil }); err != nil {
		t.Fatal(err)
	}
	return sentences
}

func TestUnreadableRecordIsLeftOut(t *testing.T) {
	n := newMistypedNode(t, &fsmpb.DelegationSigner{KeyTag: 54321, Algorithm: 13, DigestType: 2, Digest: make([]byte, 32)})
	text, _, clean := n.published(t, "botnet.example")
	if !clean || !strings.Contains(text, "ns.sinkhole.net") || !strings.Contains(text, "DS\t54321") || strings.Contains(text, "DS\t12345") {
		t.Errorf("published (all: %t):\n%s", clean, text)
	}
	n.validate(t)
	if told := n.leftOut(t); len(told) != 1 || !strings.Contains(told[0], "case C-1") || !strings.Contains(told[0], "32 bytes, not 31") {
		t.Errorf("operators are told %q", told)
	}
	n.asStaff(t, &fsmpb.Command{Body: &fsmpb.Command_CaseClose{CaseClose: &fsmpb.CaseClose{Id: "C-1"}}})
	if told := n.leftOut(t); len(told) != 0 {
		t.Errorf("after the case, operators are told %q", told)
	}
}

// TestNewLeaderRemovesUnreadableRecord has the record published as the second release did, and
// nothing dirty.
func TestNewLeaderRemovesUnreadableRecord(t *testing.T) {
	for name, isHeld := range map[string]bool{"published": false, "held": true} {
		t.Run(name, func(t *testing.T) {
			n := newMistypedNode(t)
			record, err := zone.Pack([]dns.RR{&dns.DS{
				Hdr:    dns.RR_Header{Name: "botnet.example.", Rrtype: dns.TypeDS, Class: dns.ClassINET, Ttl: 3600},
				KeyTag: 12345, Algorithm: 13, DigestType: 2, Digest: hex.EncodeToString(shortDigest()),
			}})
			if err != nil {
				t.Fatal(err)
			}
			old := &fsmpb.ZonePublish{Tld: "example"}
			err = n.View(func(tx *store.ReadTx) error {
				state := tx.ZoneState("example")
				rrs, _ := tx.Published("example", "botnet.example")
				old.BaseSerial, old.Serial, old.SignedAs = state.Serial, state.Serial+1, state.SignedAs
				old.Changes = []*fsmpb.OwnerChange{{Owner: "botnet.example", Rrs: slices.Concat(rrs, record), ResignAtMs: time.Now().Add(7 * day).UnixMilli()}}
				return nil
			})
			if err != nil {
				t.Fatal(err)
			}
			system := &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "publisher"}
			n.mustPropose(t, &fsmpb.Command{Actor: system, Body: &fsmpb.Command_ZonePublish{ZonePublish: old}})
			if text, _, _ := n.published(t, "botnet.example"); !strings.Contains(text, "DS\t12345") {
				t.Fatalf("the test has not published the record:\n%s", text)
			}
			n.pub = publisher.New(n.node, n.node, n.keys, slog.New(slog.DiscardHandler))
			if isHeld { // its content stays, and the record must not keep it from being signed
				hold := &fsmpb.ZoneHold{Tld: "example", BaseSerial: old.GetSerial(), Limit: "a limit"}
				n.at = time.Now().Add(12 * day)
				n.mustPropose(t, &fsmpb.Command{Actor: system, Body: &fsmpb.Command_ZoneHold{ZoneHold: hold}})
				n.settle(t)
				if text, _, _ := n.published(t, "botnet.example"); !strings.Contains(text, "RRSIG\tDS") {
					t.Errorf("the held zone was not signed again:\n%s", text)
				}
				n.asStaff(t, &fsmpb.Command{Body: &fsmpb.Command_ZoneRelease{ZoneRelease: &fsmpb.ZoneRelease{Tld: "example"}}})
			}
			n.settle(t)
			if text, _, _ := n.published(t, "botnet.example"); strings.Contains(text, "DS\t12345") || !strings.Contains(text, "ns.sinkhole.net") {
				t.Errorf("published:\n%s", text)
			}
			n.validate(t)
		})
	}
}
