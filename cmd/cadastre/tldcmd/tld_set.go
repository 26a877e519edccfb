package tldcmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
	"cadastre/registry/policy/document"
)

func newTLDSetCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var how tldApplication
	cmd := &cobra.Command{
		Use:   "set TLD KEY=VALUE...",
		Short: "Change single settings of a TLD's policy",
		Long: `Changes the settings that you name and keeps all others. It shows the difference and asks first, as
"cadastre tld apply" does. A key in a table is written like portal.enabled. Values need no quotes, and
the items of a list are separated by commas. docs/reference/tld-policy.md describes every setting.`,
		Example: "  cadastre tld set example renew_price=14.00\n  cadastre tld set example portal.enabled=true expiry_notices=30,7 --dry-run",
		Args:    cobra.MinimumNArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			name, err := registry.ParseTypedName(strings.TrimPrefix(args[0], "."))
			if err != nil {
				return err
			}
			values, err := parseSettings(name, args[1:])
			if err != nil {
				return err
			}
			return reviewAndApplyPolicy(cmd.Context(), a, flags, name, &how, func(current, _ *registry.TLD) (*registry.TLD, error) {
				if current == nil {
					return nil, fmt.Errorf("there is no TLD %s; see: cadastre tld list", name)
				}
				return document.WithEntries(current, values)
			})
		},
	}
	how.addFlags(cmd)
	how.addSecondLevelsFlag(cmd)
	return cmd
}

// parseSettings returns the values of arguments such as "renew_price=14.00" by their keys.
func parseSettings(name registry.DomainName, args []string) (map[string]string, error) {
	entries := document.Entries(document.Default(name, []registry.ApexServer{{Name: "a.nic." + name}}))
	values := map[string]string{}
	for _, arg := range args {
		key, value, hasValue := strings.Cut(arg, "=")
		_, isRepeated := values[key]
		at := slices.IndexFunc(entries, func(e document.Entry) bool { return e.Key == key })
		problem := ""
		switch {
		case !hasValue:
			problem = "write KEY=VALUE, such as renew_price=14.00"
		case at < 0:
			problem = "a policy has no such setting" + tablesWith(entries, key)
		case entries[at].IsNested:
			problem = "this setting does not fit on a line: edit the output of cadastre tld show, and apply it"
		case value == "" && strings.HasSuffix(key, "_price") && !strings.Contains(key, "."):
			problem = "the price is missing; write 0 if it is free"
		case isRepeated:
			problem = "the setting is given twice"
		}
		if problem != "" {
			return nil, &cli.UsageError{Reason: fmt.Sprintf("%q: %s", key, problem)}
		}
		values[key] = value
	}
	return values, nil
}

// tablesWith returns the end of the message about an unknown key. It suggests the full keys in case
// the user left out the name of the table.
func tablesWith(entries []document.Entry, key string) string {
	var keys []string
	for _, e := range entries {
		if strings.HasSuffix(e.Key, "."+key) {
			keys = append(keys, e.Key)
		}
	}
	if len(keys) == 0 {
		return "; see: cadastre tld show"
	}
	return "; did you mean " + strings.Join(keys, " or ") + "?"
}
