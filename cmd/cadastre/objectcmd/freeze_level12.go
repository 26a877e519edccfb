package objectcmd

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// copyFreezeAtLevel12 sends a freeze, or its end, to a TLD and then to each of its second levels. Below
// registry.LevelReachesSecondLevels, the cluster cannot do that itself.
func copyFreezeAtLevel12(ctx context.Context, client *cli.Client, command *fsmpb.Command, zones []*clusterpb.TLD) (*fsmpb.Result, error) {
	freeze := command.GetFreeze()
	result, refusal := client.Commit(ctx, command)
	if isInEffect := freeze.GetOn() && errors.Is(refusal, registry.CodeStatusProhibits); refusal != nil && !isInEffect {
		return nil, refusal
	}
	var failures []string
	for _, level := range listLevelsAtLevel12(freeze, zones) {
		copied := &fsmpb.Freeze{Tld: level, On: freeze.GetOn()}
		_, err := client.Commit(ctx, &fsmpb.Command{Reason: command.GetReason(), Body: &fsmpb.Command_Freeze{Freeze: copied}})
		switch {
		case err == nil:
			refusal = nil // the freeze has gained a level
		case !errors.Is(err, registry.CodeStatusProhibits):
			failures = append(failures, fmt.Sprintf("--tld %s (%v)", level, err))
		}
	}
	if len(failures) > 0 {
		return nil, fmt.Errorf("the command has taken effect for .%s, but you must repeat it with %s", freeze.GetTld(), strings.Join(failures, " and with "))
	}
	return result, refusal
}

// listLevelsAtLevel12 returns the zones below a TLD. The end of a freeze leaves out those that were frozen before the TLD.
func listLevelsAtLevel12(freeze *fsmpb.Freeze, zones []*clusterpb.TLD) (levels []string) {
	var sinceMs int64
	for _, zone := range zones {
		if zone.GetName() == freeze.GetTld() {
			sinceMs = zone.GetFrozenSinceMs()
		}
	}
	for _, zone := range zones {
		isBelow := registry.DomainName(zone.GetName()).IsBelow(registry.DomainName(freeze.GetTld()))
		isOlder := zone.GetFrozenSinceMs() != 0 && zone.GetFrozenSinceMs() < sinceMs
		if isBelow && (freeze.GetOn() || !isOlder) {
			levels = append(levels, zone.GetName())
		}
	}
	return levels
}
