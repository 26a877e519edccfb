package rootcmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
)

// otherNames maps command names that people guess to the real commands. Longer names come first,
// since the first match wins.
var otherNames = []struct{ guessed, command string }{
	{"domain show", "domain status"}, {"contact show", "contact status"}, {"host show", "host status"},
	{"invoice list", "billing invoices"}, {"invoice show", "billing invoices"}, {"invoice", "billing invoices"},
	{"application", "portal"},
}

// withUsualName replaces a guessed name from otherNames at the beginning of a command line with the
// real command.
func withUsualName(args []string) []string {
	if len(args) > 0 && (args[0] == "--json" || args[0] == "help") {
		return slices.Concat(args[:1], withUsualName(args[1:]))
	}
	for _, name := range otherNames {
		if guessed := strings.Fields(name.guessed); len(args) >= len(guessed) && slices.Equal(args[:len(guessed)], guessed) {
			return slices.Concat(strings.Fields(name.command), args[len(guessed):])
		}
	}
	return args
}

// maxSuggestions keeps the answer to an unknown command on one line.
const maxSuggestions = 3

func unknownCommand(group *cobra.Command, word string) error {
	return &cli.UsageError{Reason: fmt.Sprintf("unknown command %q for %q%s", word, group.CommandPath(), suggest(group, word))}
}

// blameCommandFirst replaces an error about flags with "unknown command" if a group was given a
// mistyped subcommand. The group does not know the subcommand's flags, but they are not the
// mistake.
func blameCommandFirst(cmd *cobra.Command, err error) error {
	if cmd.HasSubCommands() && !strings.Contains(cmd.Use, " ") && cmd.Flags().NArg() > 0 {
		return unknownCommand(cmd, cmd.Flags().Arg(0))
	}
	return err
}

// suggest returns the "did you mean" part of the message about a word that is not a command of the
// group. It names the group's commands with a similar name, or else commands elsewhere that have
// the same words.
func suggest(group *cobra.Command, word string) string {
	var paths []string
	group.SuggestionsMinimumDistance = 2
	for _, name := range group.SuggestionsFor(word) {
		paths = append(paths, group.CommandPath()+" "+name)
	}
	if len(paths) == 0 {
		paths = commandsWithWords(group.Root(), append(strings.Fields(group.CommandPath())[1:], word))
	}
	if len(paths) == 0 {
		return ""
	}
	return `; did you mean "` + strings.Join(paths[:min(len(paths), maxSuggestions)], `" or "`) + `"?`
}

// commandsWithWords returns the commands whose paths contain all the words, in any order. For
// example, "domain create" finds "house create domain".
func commandsWithWords(cmd *cobra.Command, words []string) (paths []string) {
	own := strings.Fields(cmd.CommandPath())
	if !slices.ContainsFunc(words, func(word string) bool { return !slices.Contains(own, word) }) {
		return []string{cmd.CommandPath()}
	}
	for _, child := range cmd.Commands() {
		if child.IsAvailableCommand() {
			paths = append(paths, commandsWithWords(child, words)...)
		}
	}
	return paths
}
