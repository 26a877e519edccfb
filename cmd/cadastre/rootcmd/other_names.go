package rootcmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
)

// otherNames are the commands that people guess, each with the one that it stands for. The longer come first.
var otherNames = []struct{ guessed, command string }{
	{"domain show", "domain status"}, {"contact show", "contact status"}, {"host show", "host status"},
	{"invoice list", "billing invoices"}, {"invoice show", "billing invoices"}, {"invoice", "billing invoices"},
	{"application", "portal"},
}

// withUsualName replaces one of otherNames at the beginning of a command line.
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

// blameCommandFirst reports a mistyped command in place of its flags, which the group does not know.
func blameCommandFirst(cmd *cobra.Command, err error) error {
	if cmd.HasSubCommands() && !strings.Contains(cmd.Use, " ") && cmd.Flags().NArg() > 0 {
		return unknownCommand(cmd, cmd.Flags().Arg(0))
	}
	return err
}

// suggest returns the end of the message about a word that is none of the group's commands. It names those
// with a similar name, or else those of that name elsewhere.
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

// commandsWithWords returns the commands that have all the words in any order, as "house create domain" has
// those of "domain create".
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
