package rootcmd

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/reference"
)

var rewriteReference = flag.Bool("rewrite", false, "write the command reference anew")

// TestCommandReference checks that the reference has the help of every command, which is also the
// source of the man pages.
func TestCommandReference(t *testing.T) {
	root := New(&cli.App{})
	var contents, sections strings.Builder
	for _, group := range commandGroups {
		var links []string
		fmt.Fprintf(&sections, "\n## %s\n", group.title)
		for _, name := range strings.Fields(group.commands) {
			top, _, err := root.Find([]string{name})
			if err != nil || top == root {
				if name != "help" && name != "completion" { // cobra adds these when it runs
					t.Errorf("commandGroups names %q, which is not a command", name)
				}
				continue
			}
			links = append(links, commandLink(top, name))
			for _, cmd := range commandsUnder(top) {
				sections.WriteString(commandSection(cmd))
			}
		}
		fmt.Fprintf(&contents, "| %s | %s |\n", group.title, strings.Join(links, ", "))
	}
	for _, part := range [][2]string{
		{"contents", "\n| Task | Commands |\n|---|---|\n" + contents.String()},
		{"connection", flagTable(sharedFlags(root, "tld"), nil)},
		{"commands", sections.String()},
	} {
		if err := reference.Section("../../../docs/reference/commands.md", part[0], part[1]+"\n", *rewriteReference); err != nil {
			t.Error(err)
		}
	}
}

func commandLink(cmd *cobra.Command, text string) string {
	return fmt.Sprintf("[`%s`](#%s)", text, strings.ReplaceAll(cmd.CommandPath(), " ", "-"))
}

// sharedFlags returns the flags that a top-level command passes to all commands under it.
func sharedFlags(root *cobra.Command, name string) (flags []*pflag.Flag) {
	for _, cmd := range root.Commands() {
		if cmd.Name() == name {
			cmd.PersistentFlags().VisitAll(func(f *pflag.Flag) { flags = append(flags, f) })
		}
	}
	return slices.DeleteFunc(flags, func(f *pflag.Flag) bool { return f.Name == "urgent" })
}

func commandSection(cmd *cobra.Command) string {
	text := fmt.Sprintf("\n### %s\n\n%s.\n", cmd.CommandPath(), escapeMarkdown(cmd.Short))
	if cmd.Runnable() && !cmd.HasAvailableSubCommands() || cmd.Use != cmd.Name() {
		text += "\n    " + strings.TrimSuffix(cmd.UseLine(), " [flags]") + "\n"
	}
	for paragraph := range strings.SplitSeq(cmd.Long, "\n\n") {
		if strings.Contains(paragraph, "  ") { // aligned columns, lists and samples keep their layout
			text += "\n```text\n" + paragraph + "\n```\n"
		} else if paragraph != "" {
			text += "\n" + escapeMarkdown(paragraph) + "\n"
		}
	}
	var flags []*pflag.Flag
	collect := func(f *pflag.Flag) {
		if !f.Hidden && f.Name != "json" {
			flags = append(flags, f)
		}
	}
	cmd.LocalFlags().VisitAll(collect)
	cmd.InheritedFlags().VisitAll(collect)
	shared, note := sharedFlags(cmd.Root(), "tld"), "[connection flags](#connection-flags)"
	if strings.HasPrefix(cmd.CommandPath(), "cadastre epp ") {
		shared, note = sharedFlags(cmd.Root(), "epp"), "flags of [`cadastre epp`](#cadastre-epp)"
	}
	text += flagTable(flags, shared)
	if !cmd.HasAvailableSubCommands() && slices.ContainsFunc(flags, func(f *pflag.Flag) bool { return hasFlag(shared, f) }) {
		text += "\nIt also takes the " + note + ".\n"
	}
	var links []string
	for _, child := range cmd.Commands() {
		if child.IsAvailableCommand() {
			links = append(links, commandLink(child, child.Name()))
		}
	}
	if len(links) > 0 {
		text += "\nCommands: " + strings.Join(links, ", ") + ".\n"
	}
	if cmd.Example != "" {
		text += "\nExample:\n\n  " + strings.ReplaceAll(cmd.Example, "\n", "\n  ") + "\n"
	}
	return text
}

func hasFlag(flags []*pflag.Flag, f *pflag.Flag) bool {
	return slices.ContainsFunc(flags, func(other *pflag.Flag) bool { return other.Name == f.Name && other.Usage == f.Usage })
}

// flagTable lists the flags that are not among the shared ones.
func flagTable(flags, shared []*pflag.Flag) (table string) {
	for _, f := range flags {
		if hasFlag(shared, f) {
			continue
		}
		name := "--" + f.Name
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", " + name
		}
		value, usage := pflag.UnquoteUsage(f)
		if !slices.Contains([]string{"", "0", "0s", "false", "[]"}, f.DefValue) {
			usage += " (default: " + f.DefValue + ")"
		}
		table += fmt.Sprintf("| `%s` | %s |\n", strings.TrimSpace(name+" "+value), escapeMarkdown(usage))
	}
	if table == "" {
		return ""
	}
	return "\n| Flag | Description |\n|---|---|\n" + table
}

func escapeMarkdown(text string) string {
	parts := strings.Split(reference.Markdown(text), "`")
	for i := 0; i < len(parts); i += 2 { // outside code
		parts[i] = strings.NewReplacer("<", `\<`, "*", `\*`, "\n#", "\n\\#").Replace(parts[i])
	}
	return strings.Join(parts, "`")
}
