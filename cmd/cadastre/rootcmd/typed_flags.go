package rootcmd

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/query/texts"
	"cadastre/query/typed"
	"cadastre/registry"
)

// typedFlags are the flags whose text a command passes on to a strict parser, by their kinds. Each
// means the same in every command that has it.
func typedFlags() []typedFlag {
	return []typedFlag{
		{[]string{"booked-on", "closing-day"}, func(text string) (string, error) {
			day, err := typed.Day(text)
			return day.Format(time.DateOnly), err
		}},
		{[]string{"expires-before", "created-since", "changed-since"}, func(text string) (string, error) {
			at, err := typed.Instant(text)
			return at.Format(time.RFC3339Nano), err
		}},
		{[]string{"since", "until"}, func(text string) (string, error) {
			m, err := typed.Time(text)
			if m.HasZone { // an undo tells a minute from an instant by its spelling
				return text, err
			}
			return m.String(), err
		}},
		{[]string{"month"}, func(text string) (string, error) {
			month, err := typed.Month(text)
			return month.String(), err
		}},
		{[]string{"tax-rate"}, func(text string) (string, error) {
			if _, notStrict := registry.ParsePercent(text); notStrict == nil {
				return text, nil
			}
			hundredths, err := typed.Percent(text)
			return registry.FormatPercent(hundredths), err
		}},
		{[]string{"country", "cc"}, func(text string) (string, error) { return typed.Country(text, texts.Locale{Language: texts.English}) }},
	}
}

type typedFlag struct {
	names []string
	read  func(string) (strict string, err error)
}

// readTypedFlags replaces the values of typedFlags by their strict forms, and refuses one that could
// mean two. What cannot be read is left to the command, which may take more, such as a span.
func readTypedFlags(cmd *cobra.Command) error {
	for _, kind := range typedFlags() {
		for _, name := range kind.names {
			if !cmd.Flags().Changed(name) {
				continue
			}
			value := cmd.Flags().Lookup(name).Value
			strict, err := kind.read(value.String())
			if wrong, isWrong := errors.AsType[*typed.Error](err); isWrong && wrong.Problem != typed.Ambiguous {
				continue
			}
			if err == nil {
				err = value.Set(strict)
			}
			if err != nil {
				return &cli.UsageError{Reason: fmt.Sprintf("--%s: %v", name, err)}
			}
		}
	}
	return nil
}
