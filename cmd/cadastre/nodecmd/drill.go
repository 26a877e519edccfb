package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"cadastre/backup/offsite"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/cmd/cadastre/cli"
	"cadastre/node"
	"cadastre/registry"
)

// runDrill implements "backup verify --recover". A drill is a trial restore of an off-site backup
// with the recovery file. It starts no node.
func runDrill(ctx context.Context, a *cli.App, from *recoverFlags, conn *cli.ConnFlags, tempDir string) error {
	file, err := offsite.ReadRecoveryFile(from.file)
	if err != nil {
		return err
	}
	began := time.Now()
	found, err := from.find(ctx, a, *file)
	var mistakes, warnings []string
	if err == nil {
		mistakes, warnings, err = drillSettings(a, tempDir, file, found)
	}
	if err == nil {
		err = node.Drill(ctx, &found.Plan, tempDir)
	}
	if err != nil {
		if from.isPlain() {
			_, _ = recordDrill(ctx, conn, file, true) // there may be no node left to tell
		}
		return fmt.Errorf("the drill has failed: %w. See docs/reference/recovery.md, \"A drill\"", err)
	}
	signed := keyNames(slices.DeleteFunc(slices.Clone(found.Keys), func(k offsite.Key) bool { return k.InHSM }))
	inHSM := keyNames(slices.DeleteFunc(slices.Clone(found.Keys), func(k offsite.Key) bool { return !k.InHSM }))
	text := "The drill has passed: the copy is whole, its data is consistent, and it restores.\n" +
		"Keys that have signed: " + listText(signed) + ".\n"
	if len(inHSM) > 0 {
		text += "Keys in an HSM, which were NOT tried: " + listText(inHSM) + ".\n"
	}
	for _, mistake := range mistakes {
		text += "Warning: " + cli.Printable(mistake) + ".\n"
	}
	if len(mistakes) > 0 {
		text += "Correct that in " + registryFileName + " or on the node, and apply the files of \"cadastre setup -f\" to all nodes.\n"
	}
	var told []string
	switch {
	case !from.isPlain():
		err = errors.New("flags have chosen the copy or the storage")
	case began.Sub(found.Copy.Info.StateAt) > health.StaleOffsite:
		err = errors.New("the copy is too old")
	default:
		told, err = recordDrill(ctx, conn, file, false)
	}
	switch {
	case errors.Is(err, registry.CodeParameterPolicy):
		return fmt.Errorf("this copy restores, but later ones may not: %w. Use the %s in the directory of the CA, "+
			"and bring the nodes into line with \"cadastre setup -f\"", err, offsite.RecoveryFileName)
	case len(told) == 0:
		text += fmt.Sprintf("No node was told (%s), so \"cadastre status\" does not count this drill.", cli.OneLine(err))
	default:
		text += "\"cadastre status\" will ask for the next drill in a year."
	}
	info := &found.Copy.Info
	return a.PrintResult(map[string]any{
		"cluster_id": info.ClusterID, "copy": found.Copy.CopyName(), "node": info.Node, "state_at": info.StateAt,
		"applied_index": info.AppliedIndex, "state_hash": info.StateHash, "restore_tried": true,
		"signed_with": signed, "keys_in_hsm": inHSM, "recorded_by": cli.NonNil(told), "settings_warnings": cli.NonNil(append(mistakes, warnings...)),
	}, text)
}

// drillSettings builds and prints the configuration files that a restore would give the nodes. It
// returns the mistakes with which a restore goes on, and the warnings that it has printed. Its error
// is one for which a restore would stop.
func drillSettings(a *cli.App, tempDir string, file *offsite.RecoveryFile, found *offsite.Found) (mistakes, warnings []string, err error) {
	recovered, err := tryRecoveredFile(tempDir, file, found, recoveryTarget{})
	if err != nil {
		return nil, nil, printableError{err}
	}
	if recovered.unusedMistake != nil {
		mistakes = append(mistakes, cli.OneLine(recovered.unusedMistake))
	}
	recovered.print(a)
	recovered.printVoters(a)
	for _, voter := range recovered.voters {
		if voter.mistake != nil {
			mistakes = append(mistakes, fmt.Sprintf("a restore would leave out the edits of node %s: %s", voter.id, cli.OneLine(voter.mistake)))
		}
	}
	return mistakes, recovered.warnings(), nil
}

// recordDrill connects to the cluster of the caller's context and reports the drill's outcome with
// tellVoters. It returns the ids of the nodes that were told.
func recordDrill(
	ctx context.Context, conn *cli.ConnFlags, file *offsite.RecoveryFile, failed bool,
) (told []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, setupTimeout)
	defer cancel()
	client, err := conn.Dial(ctx)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	if client.Credentials.ClusterID() != file.ClusterID {
		return nil, errors.New("your context is that of another cluster")
	}
	members, err := client.Members(ctx, &clusterpb.MembersRequest{})
	if err != nil {
		return nil, cli.UserError(err)
	}
	return tellVoters(ctx, client, members.GetMembers(), &clusterpb.RecordDrillRequest{Fingerprint: file.Fingerprint(), Failed: failed})
}

// tellVoters reports a drill to each voter that sends backups, and returns the ids of the voters
// that it told. It returns an error if there is no such voter, or if any of them could not be told.
func tellVoters(
	ctx context.Context, client *cli.Client, members []*clusterpb.Member, drill *clusterpb.RecordDrillRequest,
) (told []string, err error) {
	for _, m := range members {
		if m.GetOffsite() == nil || m.GetOffsite().GetIsHeld() {
			continue
		}
		if failure := tellOfDrill(ctx, client, m, drill); failure != nil {
			err = errors.Join(err, fmt.Errorf("node %s: %w", m.GetId(), failure))
		} else {
			told = append(told, m.GetId())
		}
	}
	if len(told) == 0 && err == nil {
		err = errors.New("no voter sends backups")
	}
	return told, err
}

func tellOfDrill(ctx context.Context, client *cli.Client, m *clusterpb.Member, drill *clusterpb.RecordDrillRequest) error {
	member, err := cli.DialNode(ctx, client.Credentials, m.GetId(), m.GetGrpcAddress())
	if err != nil { // the workstation may reach only one node, as through a tunnel
		member, err = cli.DialNode(ctx, client.Credentials, m.GetId(), client.Address)
	}
	if err != nil {
		return err
	}
	defer member.Close()
	if _, err := member.RecordDrill(ctx, drill); err != nil {
		return cli.UserError(err)
	}
	return nil
}
