package document

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"cadastre/internal/tomlfile"
	"cadastre/registry"
	"cadastre/registry/policy"
)

const reviewed = "approval = { needed_for = ['create', 'transfer'], people = 2, days = 30, verified_passes = true }\n"

// applied returns the policy that the cluster stores for a file.
func applied(t *testing.T, text string, inForce, parent *registry.TLD) (*registry.TLD, error) {
	t.Helper()
	tld, err := policyOf(t, text, inForce, parent)
	if err == nil {
		policy.FillLeftOut(inForce, tld)
	}
	return tld, err
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// omissions returns each key alone, and random sets of keys.
func omissions(keys []string) (sets [][]string) {
	for _, key := range keys {
		sets = append(sets, []string{key})
	}
	dice := rand.New(rand.NewPCG(1, 48))
	for range 20 {
		sets = append(sets, slices.DeleteFunc(slices.Clone(keys), func(key string) bool {
			return strings.Contains(bare+prices, key[strings.LastIndex(key, ".")+1:]+" =") || dice.IntN(2) == 0
		}))
	}
	return sets
}

func TestApplyingAFileTwiceChangesNothing(t *testing.T) {
	t.Parallel()
	parent := must(applied(t, bare+prices+recipient, nil, nil))
	level := must(applied(t, strings.Replace(bare, "'nl'", "'gov.nl'", 1)+prices+reviewed, nil, parent))
	whole := must(tomlfile.ParseSettings(must(TOML(level))))
	accepted := 0
	for _, omitted := range omissions(whole.Keys()) {
		settings := whole.With(nil)
		for _, key := range omitted {
			if key != "name" {
				delete(settings, key)
			}
		}
		file := must(Decode(strings.NewReader(must(settings.TOML())), "doc.toml"))
		for _, inForce := range []*registry.TLD{nil, level} {
			once, err := file.Policy(inForce, parent)
			if err != nil {
				continue // the key is required
			}
			accepted++
			policy.FillLeftOut(inForce, once)
			twice := must(file.Policy(once, parent))
			policy.FillLeftOut(once, twice)
			if !slices.Equal(Entries(once), Entries(twice)) {
				t.Errorf("without %v, the second time changes %q", omitted, DiffLines(must(TOML(once)), must(TOML(twice))))
			}
			p := &twice.Policy
			if len(p.Escrow) == 0 || !p.Approval.Needs(registry.NeedCreate) || (inForce != nil && p.Approval.People != 2) {
				t.Errorf("without %v, the level has the deposits %v and the review %+v", omitted, p.Escrow, p.Approval)
			}
		}
	}
	if accepted < len(whole) {
		t.Errorf("only %d files were accepted, for %d keys", accepted, len(whole))
	}
}

func TestTheAdviceEndsWhatWasKept(t *testing.T) {
	inForce := must(applied(t, bare+prices+reviewed+recipient, nil, nil))
	file := must(Decode(strings.NewReader(bare+"[approval]\ndays = 20\n"), "doc.toml"))
	kept := strings.Join(file.DescribeKept(must(file.Policy(inForce, nil))), "\n")
	for _, part := range []string{"go to file:///deposits/.", "the line escrow = []", "in nl: create, transfer.", "needed_for = [] under [approval]"} {
		if !strings.Contains(kept, part) {
			t.Errorf("%q lacks %q", kept, part)
		}
	}
	for _, table := range []string{"[approval]", "[Approval]"} {
		text := "escrow = []\n" + bare + table + "\nneeded_for = []\npeople = 1\ndays = 14\nverified_passes = false\n"
		if ended := must(applied(t, text, inForce, nil)).Policy; len(ended.Escrow)+len(ended.Approval.NeededFor) > 0 {
			t.Errorf("with %s, the TLD keeps %v and %+v", table, ended.Escrow, ended.Approval)
		}
	}
}
