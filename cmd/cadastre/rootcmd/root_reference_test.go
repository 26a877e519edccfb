package rootcmd

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/reference"
)

var rewriteReference = flag.Bool("rewrite", false, "write the command reference anew")

const (
	referenceDir = "../../../docs/reference/"
	// minSharing is how many top-level commands must have a flag for the index to describe it.
	minSharing     = 3
	connectionLink = "[connection flags](../commands.md#connection-flags)"
	pageHead       = "# Commands: %s\n\n`cadastre COMMAND --help` says more and has examples. [The index](../commands.md#shared-flags) " +
		"describes the flags that this page does not describe for your command. `make reference` generates this page.\n"
)

// TestCommandReference checks that the reference has every command and every flag: an index with
// the flags that many commands share, and a page for each group.
func TestCommandReference(t *testing.T) {
	root := New(&cli.App{})
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	index := commandIndex{connection: groupFlags(topCommand(t, root, "tld"))}
	index.shared = index.sharedFlags(root)
	contents := "\n| Task | Commands |\n|---|---|\n"
	for _, group := range commandGroups {
		file := "commands/" + strings.NewReplacer(",", "", " ", "-").Replace(strings.ToLower(group.title)) + ".md"
		page := fmt.Sprintf(pageHead, group.title)
		var links []string
		for name := range strings.FieldsSeq(group.commands) {
			links = append(links, fmt.Sprintf("[`%s`](%s#cadastre-%s)", name, file, name))
			if top := topCommand(t, root, name); name == "house" {
				page += index.borrowedSection(t, top, topCommand(t, root, "epp"))
			} else {
				page += index.section(top)
			}
		}
		contents += fmt.Sprintf("| [%s](%s) | %s |\n", group.title, file, strings.Join(links, ", "))
		if err := reference.Page(referenceDir+file, page, *rewriteReference); err != nil {
			t.Error(err)
		}
	}
	for name, text := range map[string]string{"contents": contents, "connection": flagTable(index.connection), "shared": flagTable(index.shared)} {
		if err := reference.Section(referenceDir+"commands.md", name, text+"\n", *rewriteReference); err != nil {
			t.Error(err)
		}
	}
}

func topCommand(t *testing.T, root *cobra.Command, name string) *cobra.Command {
	t.Helper()
	cmd, _, err := root.Find([]string{name})
	if err != nil || cmd == root {
		t.Fatalf("commandGroups names %q, which is not a command", name)
	}
	return cmd
}

// flagDoc is what the reference says about a flag. Flags of different commands are the same flag
// if this is equal.
type flagDoc struct{ name, syntax, description string }

func compareFlags(a, b flagDoc) int {
	return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.description, b.description), cmp.Compare(a.syntax, b.syntax))
}

// describeFlags leaves out hidden flags, and --json, which every command has.
func describeFlags(sets ...*pflag.FlagSet) (docs []flagDoc) {
	for _, set := range sets {
		set.VisitAll(func(f *pflag.Flag) {
			if f.Hidden || f.Name == "json" {
				return
			}
			value, usage := pflag.UnquoteUsage(f)
			syntax := strings.TrimSpace("--" + f.Name + " " + value)
			if f.Shorthand != "" {
				syntax = "-" + f.Shorthand + ", " + syntax
			}
			if !slices.Contains([]string{"", "0", "0s", "false", "[]"}, f.DefValue) {
				usage += " (default: " + f.DefValue + ")"
			}
			docs = append(docs, flagDoc{f.Name, syntax, escapeMarkdown(usage)})
		})
	}
	slices.SortFunc(docs, compareFlags)
	return docs
}

func flagsOf(cmd *cobra.Command) []flagDoc {
	return describeFlags(cmd.LocalFlags(), cmd.InheritedFlags())
}

// groupFlags returns the flags that a top-level command passes to all commands under it. --urgent
// is not among them, because most of those commands ignore it.
func groupFlags(top *cobra.Command) []flagDoc {
	return slices.DeleteFunc(describeFlags(top.PersistentFlags()), func(f flagDoc) bool { return f.name == "urgent" })
}

func without(flags, others []flagDoc) []flagDoc {
	return slices.DeleteFunc(slices.Clone(flags), func(f flagDoc) bool { return slices.Contains(others, f) })
}

// listedCommands leaves out the commands that only hold others. prepare gives those the same
// function as the root.
func listedCommands(top *cobra.Command) []*cobra.Command {
	return slices.DeleteFunc(commandsUnder(top), func(cmd *cobra.Command) bool {
		return !cmd.Runnable() || reflect.ValueOf(cmd.RunE).Pointer() == reflect.ValueOf(cmd.Root().RunE).Pointer()
	})
}

// commandIndex has the flags that the index describes, so that the pages need not.
type commandIndex struct{ connection, shared []flagDoc }

// sharedFlags returns, of each flag that many top-level commands have, its most common meaning.
func (x commandIndex) sharedFlags(root *cobra.Command) []flagDoc {
	sharing := map[flagDoc]int{}
	for _, top := range root.Commands() {
		seen := map[flagDoc]bool{}
		for _, cmd := range listedCommands(top) {
			for _, f := range without(flagsOf(cmd), x.connection) {
				seen[f] = true
			}
		}
		for f := range seen {
			sharing[f]++
		}
	}
	byName := map[string]flagDoc{}
	for _, f := range slices.SortedFunc(maps.Keys(sharing), compareFlags) {
		if sharing[f] >= minSharing && sharing[f] > sharing[byName[f.name]] {
			byName[f.name] = f
		}
	}
	return slices.SortedFunc(maps.Values(byName), compareFlags)
}

// section lists a top-level command and those under it, and then describes each of their flags once.
func (x commandIndex) section(top *cobra.Command) string {
	text := fmt.Sprintf("\n## %s\n\n", top.CommandPath())
	commands, inherited := listedCommands(top), groupFlags(top)
	if len(commands) == 1 && commands[0] == top {
		flags := flagsOf(top)
		own := without(flags, slices.Concat(x.connection, x.shared))
		text += fmt.Sprintf("%s.\n\n    %s\n", escapeMarkdown(top.Short), strings.TrimSuffix(top.UseLine(), " [flags]"))
		if names := x.flagNames(without(flags, own)); names != "" {
			text += "\nShared flags: " + names + ".\n"
		}
		return text + flagTable(own)
	}
	var intro []string
	if commands[0] != top {
		intro = append(intro, escapeMarkdown(top.Short)+".")
	}
	if len(inherited) > 0 {
		intro = append(intro, "Flags of all these commands: "+x.flagNames(inherited)+".")
	}
	if len(intro) > 0 {
		text += strings.Join(intro, " ") + "\n\n"
	}
	text += "| Command | What it does | Flags |\n|---|---|---|\n"
	for _, cmd := range commands {
		usage := strings.NewReplacer("cadastre ", "", " [flags]", "", "|", `\|`).Replace(cmd.UseLine())
		text += fmt.Sprintf("| `%s` | %s | %s |\n", usage, escapeMarkdown(cmd.Short), x.flagNames(without(flagsOf(cmd), inherited)))
	}
	return text + flagTable(x.ownFlags(top))
}

// borrowedSection is the section of a top-level command whose commands are some of another's.
func (x commandIndex) borrowedSection(t *testing.T, top, lender *cobra.Command) string {
	t.Helper()
	for _, cmd := range listedCommands(top) {
		twin, rest, err := lender.Find(strings.Fields(cmd.CommandPath())[2:])
		if err != nil || len(rest) > 0 || !slices.Equal(without(flagsOf(cmd), groupFlags(top)), without(flagsOf(twin), groupFlags(lender))) {
			t.Errorf("%q has no twin with the same flags under %q", cmd.CommandPath(), lender.CommandPath())
		}
	}
	var names []string
	for _, cmd := range top.Commands() {
		names = append(names, "`"+cmd.Name()+"`")
	}
	return fmt.Sprintf("\n## %s\n\n%s. It has these commands of [`%s`](#cadastre-%[3]s), with their own flags: %s.\n\n"+
		"In place of the flags that all commands of `%[3]s` take, these take: %[5]s.\n%s",
		top.CommandPath(), escapeMarkdown(top.Short), lender.Name(), strings.Join(names, ", "),
		x.flagNames(groupFlags(top)), flagTable(without(groupFlags(top), slices.Concat(x.connection, x.shared))))
}

// ownFlags returns the flags under a top-level command that the index does not describe. If a name
// has several meanings there, each description says for which commands it holds.
func (x commandIndex) ownFlags(top *cobra.Command) (own []flagDoc) {
	users, meanings := map[flagDoc][]string{}, map[string]int{}
	for _, cmd := range listedCommands(top) {
		for _, f := range flagsOf(cmd) {
			if users[f] == nil {
				meanings[f.name]++
			}
			users[f] = append(users[f], "`"+strings.TrimPrefix(strings.TrimPrefix(cmd.CommandPath(), top.CommandPath()+" "), "cadastre ")+"`")
		}
	}
	for _, f := range without(slices.SortedFunc(maps.Keys(users), compareFlags), slices.Concat(x.connection, x.shared)) {
		if meanings[f.name] > 1 {
			f.description = strings.Join(users[f], ", ") + ": " + f.description
		}
		own = append(own, f)
	}
	return own
}

// flagNames lists flags by name, with one link in place of the connection flags.
func (x commandIndex) flagNames(flags []flagDoc) string {
	var names []string
	if len(without(x.connection, flags)) == 0 {
		names, flags = []string{connectionLink}, without(flags, x.connection)
	}
	for _, f := range flags {
		names = append(names, "`--"+f.name+"`")
	}
	return strings.Join(names, ", ")
}

func flagTable(flags []flagDoc) string {
	if len(flags) == 0 {
		return ""
	}
	table := "\n| Flag | Description |\n|---|---|\n"
	for _, f := range flags {
		table += fmt.Sprintf("| `%s` | %s |\n", f.syntax, f.description)
	}
	return table
}

func escapeMarkdown(text string) string {
	parts := strings.Split(reference.Markdown(text), "`")
	for i := 0; i < len(parts); i += 2 { // outside code
		parts[i] = strings.NewReplacer("<", `\<`, "*", `\*`).Replace(parts[i])
	}
	return strings.Join(parts, "`")
}
