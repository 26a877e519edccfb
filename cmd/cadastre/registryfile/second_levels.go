package registryfile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/tldcmd"
	"cadastre/escrow/courier"
	"cadastre/internal/tomlfile"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
)

// secondLevelKey is the list of tables that has the zones below the TLD.
const secondLevelKey = "second_level"

// secondLevel is a zone directly under the file's TLD.
type secondLevel struct {
	tld *registry.TLD
	// settings are those in which it differs from the TLD, and leftOut the TLD's keys that it lacks.
	settings tomlfile.Settings
	leftOut  []string
}

// TLDs returns the file's TLD, and then its second levels.
func (f *File) TLDs() []*registry.TLD {
	tlds := []*registry.TLD{f.TLD}
	for _, level := range f.secondLevels {
		tlds = append(tlds, level.tld)
	}
	return tlds
}

// readSecondLevels needs a TLD without mistakes.
func (f *File) readSecondLevels(d *tomlfile.Draft) {
	tables, _ := d.Settings[secondLevelKey].([]any)
	for i, table := range tables {
		level, err := f.readSecondLevel(table)
		if err != nil {
			d.Report(secondLevelKey, "[[%s]] number %d: %v", secondLevelKey, i+1, err)
			continue
		}
		f.secondLevels = append(f.secondLevels, level)
	}
}

func (f *File) readSecondLevel(table any) (level secondLevel, err error) {
	advice := fmt.Errorf(`key "name": give its whole name, such as name = 'co.%s'`, f.TLD.Name)
	if _, isTable := table.(map[string]any); !isTable {
		return level, errors.New("write a table for each second level, with its name and the keys in which it differs")
	}
	level.settings, err = tomlfile.SettingsOf(table)
	if err != nil {
		return level, err
	}
	text, _ := level.settings["name"].(string)
	name, err := registry.ParseTypedName(strings.TrimPrefix(text, "."))
	if err != nil || name.Labels() < 2 {
		return level, advice
	}
	if slices.ContainsFunc(f.TLDs(), func(other *registry.TLD) bool { return other.Name == name }) {
		return level, fmt.Errorf("%s is listed twice", name)
	}
	if err := level.startFrom(f.TLD, name); err != nil {
		return level, fmt.Errorf("%s: %w", name, err)
	}
	return level, nil
}

func (l *secondLevel) startFrom(parent *registry.TLD, name registry.DomainName) (err error) {
	l.tld, l.leftOut, err = document.SecondLevel(parent, name, l.settings)
	if err != nil {
		return err
	}
	policy.FillLeftOut(nil, l.tld)
	return courier.CheckRecipients(parent.Policy.Escrow, l.tld.Policy.Escrow)
}

// secondLevelWarnings leaves out those that the TLD has too.
func (f *File) secondLevelWarnings() (warnings []string) {
	ofParent := policy.Warnings(f.TLD)
	for _, level := range f.secondLevels {
		for _, warning := range policy.Warnings(level.tld) {
			if !slices.Contains(ofParent, warning) {
				warnings = append(warnings, fmt.Sprintf("%s: %s", level.tld.Name, warning))
			}
		}
		warnings = append(warnings, policy.SecondLevelWarnings(f.TLD, level.tld)...)
	}
	return warnings
}

// completeSecondLevels starts a missing one from the TLD's policy in force, which may be newer than the file's.
func (f *File) completeSecondLevels(ctx context.Context, a *cli.App, client *cli.Client) (differences []string, err error) {
	for _, level := range f.secondLevels {
		name := level.tld.Name
		current, err := tldcmd.ReadCurrentPolicy(ctx, client, name)
		if err != nil {
			return nil, err
		}
		if current.TLD() != nil {
			for _, difference := range keyDifferences(level.tld, level.settings, current.TLD()) {
				differences = append(differences, fmt.Sprintf("%s: %s", name, difference))
			}
			continue
		}
		parent, err := tldcmd.ReadCurrentPolicy(ctx, client, f.TLD.Name)
		if err != nil {
			return nil, err
		}
		err = level.startFrom(cmp.Or(parent.TLD(), f.TLD), name)
		if err == nil {
			_, err = tldcmd.AddSecondLevel(ctx, a, client, level.tld, setupReason)
		}
		if err != nil {
			return nil, fmt.Errorf("create %s: %w", name, err)
		}
		a.Printf("Created %s from the policy that %s has now.\n", name, f.TLD.Name)
	}
	return differences, nil
}
