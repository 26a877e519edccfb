package policy_test

import (
	"fmt"
	"math/rand/v2"
	"path"
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// classByTrying is what the patterns mean: path.Match has the same two wildcards.
func classByTrying(patterns []registry.ReservedLabel, label string) (class registry.ReservedClass) {
	for _, p := range patterns {
		if matches, _ := path.Match(p.Label, label); matches {
			class = max(class, p.Class)
		}
	}
	return class
}

func TestPatternsAgreeWithTryingEach(t *testing.T) {
	random := rand.New(rand.NewPCG(35, 1))
	text := func(alphabet string, most int) string {
		out := make([]byte, 1+random.IntN(most))
		for i := range out {
			out[i] = alphabet[random.IntN(len(alphabet))]
		}
		return string(out)
	}
	seen := map[registry.ReservedClass]int{}
	for range 500 {
		tld := &registry.TLD{Name: "example", Rules: &registry.WorkedOut{}}
		for range 1 + random.IntN(8) {
			if pattern := text("aaabbb?*", 8); registry.IsLabelPattern(pattern) {
				tld.ReservedPatterns = append(tld.ReservedPatterns, registry.ReservedLabel{Label: pattern, Class: registry.ReservedClass(1 + random.IntN(2))})
			}
		}
		for range 50 {
			label := text("ab", 10)
			got, want := policy.ReservedClassOf(nil, registry.LevelLabelPatterns, tld, label), classByTrying(tld.ReservedPatterns, label)
			if seen[want]++; got != want {
				t.Fatalf("%s is %q by %v, want %q", label, got, tld.ReservedPatterns, want)
			}
			if early := policy.ReservedClassOf(nil, 5, tld, label); early != registry.NotReserved {
				t.Fatalf("%s is %q at feature level 5, which has no patterns", label, early)
			}
		}
	}
	if min(seen[registry.NotReserved], seen[registry.ClassReserved], seen[registry.ClassBlocked]) < 1000 {
		t.Errorf("too few labels of some class: %v", seen)
	}
}

func FuzzPattern(f *testing.F) {
	f.Add("*casino*", "my-casino")
	f.Add("a*a*a*a*b", strings.Repeat("a", 63))
	f.Add("??", "ab")
	f.Fuzz(func(t *testing.T, pattern, label string) {
		if !registry.IsLabelPattern(pattern) || policy.CheckReservedLabel(pattern) != nil || policy.CheckLabel(label) != nil {
			return
		}
		tld := &registry.TLD{Name: "example", ReservedPatterns: []registry.ReservedLabel{{Label: pattern, Class: registry.ClassBlocked}}}
		if got, want := policy.ReservedClassOf(nil, registry.LevelLabelPatterns, tld, label), classByTrying(tld.ReservedPatterns, label); got != want {
			t.Errorf("%s is %q by %s, want %q", label, got, pattern, want)
		}
	})
}

func TestPolicyAndListShareTheLimitOfPatterns(t *testing.T) {
	tld := &registry.TLD{Policy: registry.TLDPolicy{ReservedLabels: []string{"nic", "??"}}}
	for i := range 1999 {
		tld.ReservedPatterns = append(tld.ReservedPatterns, registry.ReservedLabel{Label: fmt.Sprint(i, "*")})
	}
	if err := policy.CheckPatterns(tld); err != nil {
		t.Errorf("2000 patterns: %v", err)
	}
	tld.Policy.ReservedLabels[0] = "nic*"
	if err := policy.CheckPatterns(tld); !strings.Contains(fmt.Sprint(err), "2001 patterns, and a TLD has at most 2000") {
		t.Errorf("2001 patterns: %v", err)
	}
}
