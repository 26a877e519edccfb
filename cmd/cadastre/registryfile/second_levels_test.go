package registryfile

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestSecondLevelsAreFoundedWithTheHouseRegistrar(t *testing.T) {
	f := mustParse(t, manualsFile(t)+`
[[second_level]]
name = 'co.example'
[[second_level]]
name = 'org.example'
renew_price = '6.00'
direct.enabled = false
auto_renew = false
`)
	commands, err := f.Commands()
	if err != nil {
		t.Fatal(err)
	}
	co := commands[1].GetTldPut()
	org := commands[2].GetTldPut()
	if co.GetName() != "co.example" || co.GetPolicy().GetRenewPriceMinor() != 1200 || org.GetPolicy().GetRenewPriceMinor() != 600 {
		t.Errorf("the second levels are %v and %v", co, org)
	}
	house := commands[len(commands)-1].GetRegistrarCreate()
	if !slices.Equal(house.GetTlds(), []string{"example", "co.example", "org.example"}) {
		t.Errorf("the house registrar has %q", house.GetTlds())
	}
	if warnings := f.secondLevelWarnings(); len(warnings) != 1 || !strings.Contains(warnings[0], "direct.enabled is off for org.example") {
		t.Errorf("the warnings are %q", warnings)
	}
}

func TestMistakesInSecondLevels(t *testing.T) {
	const plain = "nodes.n1 = ['192.0.2.1']\ntld.name = 'xx'\n"
	for text, want := range map[string]string{
		"[second_level]\nname = 'co.xx'":                               "double brackets",
		"second_level = ['co.xx']":                                     "write a table for each",
		"[[second_level]]":                                             "number 1: .*such as name = 'co.xx'",
		"[[second_level]]\nname = 'co'":                                "its whole name",
		"[[second_level]]\nname = 'co.yy'":                             "not directly under xx",
		"[[second_level]]\nname = 'co.xx'\nprice = '1'":                `co.xx: unknown key "price"`,
		"second_level = [{ name = 'co.xx' }, { name = 'CO.xx' }]":      "number 2: co.xx is listed twice",
		"[[second_level]]\nname = 'sacrificial.xx'":                    "sacrificial domain",
		"[[second_level]]\nname = 'co.xx'\nportal.applications = true": "portal|house registrar",
	} {
		_, mistakes := parse("r.toml", plain+text, ForTrial)
		if !regexp.MustCompile(want).MatchString(strings.Join(mistakes, "\n")) {
			t.Errorf("%q gets %q, want %q", text, mistakes, want)
		}
	}
}
