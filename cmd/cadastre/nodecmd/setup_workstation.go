package nodecmd

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/backup/offsite"
	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/registryfile"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/shellword"
	"cadastre/internal/tomlfile"
	"cadastre/registry"
)

// unfinishedCADir holds the CA until the first run has written everything else.
const unfinishedCADir = "ca.unfinished"

// workstation prepares a cluster from registry.toml, on the operator's machine that keeps the CA.
type workstation struct {
	app  *cli.App
	file *registryfile.File
	dir  string // has the CA, the certificate of the first staff user and the context
	ca   *identity.CA
	// recipient is the public key of the recovery file, if there is one.
	recipient      string
	wantsNewSecret bool
	// isSending is set if nodes send backups already.
	isSending bool
	// voters is set in a recovery. It has the edits with which each node comes back.
	voters []*formerVoter
}

// newWorkstation returns a workstation that keeps its files in dir. An empty dir means the
// directory in which commands look for the user's contexts.
func newWorkstation(a *cli.App, dir string) (*workstation, error) {
	if dir == "" {
		config, err := os.UserConfigDir()
		if err != nil {
			return nil, fmt.Errorf("%w; give the directory for the CA with --dir", err)
		}
		dir = filepath.Join(config, "cadastre")
	}
	dir, err := filepath.Abs(dir) // the printed paths must work from other directories too
	return &workstation{app: a, dir: dir}, err
}

// setUpCluster implements "setup -f".
func setUpCluster(ctx context.Context, a *cli.App, path, dir string, wantsNewSecret bool) error {
	w, err := newWorkstation(a, dir)
	if err != nil {
		return err
	}
	w.wantsNewSecret = wantsNewSecret
	if w.file, err = registryfile.Read(a, path, registryfile.ForSetup); err != nil {
		return err
	}
	if _, err := os.Lstat(w.path(setupCADir)); errors.Is(err, fs.ErrNotExist) {
		return w.found(dir != "")
	}
	if w.ca, err = identity.LoadCA(w.path(setupCADir)); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, setupTimeout)
	defer cancel()
	return w.complete(ctx)
}

func (w *workstation) path(name string) string { return filepath.Join(w.dir, name) }

// found creates the CA and the files of a new cluster. Only this first run writes a node file that
// founds a cluster. isOwnDir is set if the operator chose the directory with --dir.
func (w *workstation) found(isOwnDir bool) (err error) {
	// if it exists, the files are from an interrupted run
	if _, err := os.Lstat(w.path(unfinishedCADir)); err != nil {
		for _, name := range []string{setupOperatorDir, cli.ContextsFileName} {
			if _, err := os.Lstat(w.path(name)); err == nil {
				return fmt.Errorf("%s exists, but the CA %s does not; nothing was changed. For the same registry, bring its CA back. For a new one, choose another --dir",
					w.path(name), w.path(setupCADir))
			}
		}
	}
	if err := os.RemoveAll(w.path(unfinishedCADir)); err != nil {
		return err
	}
	if w.ca, err = identity.InitCA(w.path(unfinishedCADir), ""); err != nil {
		return err
	}
	commands, err := w.file.Commands()
	if err != nil {
		return err
	}
	if _, err := w.keepRecoveryFile(w.path(unfinishedCADir)); err != nil {
		return err
	}
	if err := errors.Join(w.writeLogin(), w.writeContext(), w.writeFirstFiles(commands, nil)); err != nil {
		return err
	}
	if err := os.Rename(w.path(unfinishedCADir), w.path(setupCADir)); err != nil {
		return err
	}
	text := fmt.Sprintf("Created the CA of cluster %s in %s. Whoever has it can act as any user.\n", w.ca.ClusterID(), w.path(setupCADir))
	if w.recipient == "" {
		text += "Keep a copy of it in a safe place, and none on a node.\n" +
			"There is no backup.destination, so no backup leaves the nodes: see docs/operators/backup.md.\n"
	}
	text += "\n" + nodeCommands(w.file.Nodes)
	if isOwnDir {
		text += fmt.Sprintf("\nCommands find the cluster after: export %s=%s\n", cli.ContextsVariable, shellword.Quote(w.path(cli.ContextsFileName)))
	}
	text += "\nThe first file works for one hour. Half a minute after the last command, \"cadastre status\" shows that the nodes vote."
	return w.print(w.file.Nodes, nil, text)
}

func (w *workstation) writeLogin() error {
	bundle, err := w.ca.Issue(identity.KindOperator, registryfile.Operator, nil, identity.DefaultOperatorLifetime)
	if err != nil {
		return err
	}
	return bundle.Write(w.path(setupOperatorDir))
}

func (w *workstation) writeContext() error {
	return cli.WriteAtomic(w.path(cli.ContextsFileName), contextsText("registry", tomlfile.Format(w.file.AdminAddresses())), 0o644)
}

// writeFirstFiles writes the node files of a new or restored cluster. Each further node gets a join
// token. The first node gets the hashes of these tokens, and the registry: either the commands that
// found it, or a backup to restore.
func (w *workstation) writeFirstFiles(commands []*fsmpb.Command, restore *offsite.Plan) error {
	addresses := w.file.AdminAddresses()
	for _, n := range w.file.Nodes[1:] {
		token := cluster.NewJoinToken()
		sum := sha256.Sum256([]byte(token))
		commands = append(commands, registryfile.ByOperator(&fsmpb.Command{Body: &fsmpb.Command_JoinTokenCreate{JoinTokenCreate: &fsmpb.JoinTokenCreate{
			TokenSha256: sum[:], Role: uint32(registry.RoleVoter), LifetimeSeconds: int64(nodeFileLifetime / time.Second),
		}}}))
		if err := w.writeNodeFile(n, &nodeFile{Token: token, Peers: addresses[:1], IsRecovery: restore != nil}); err != nil {
			return err
		}
	}
	first := &nodeFile{Peers: addresses[1:], IsRecovery: restore != nil, Restore: restore}
	for _, command := range commands {
		encoded, err := proto.Marshal(command)
		if err != nil {
			return err
		}
		first.Commands = append(first.Commands, encoded)
	}
	return w.writeNodeFile(w.file.Nodes[0], first)
}

// writeNodeFile fills in the fields that every node file has, and writes the file. It adds a
// certificate unless the node is already a member.
func (w *workstation) writeNodeFile(n registryfile.Node, f *nodeFile) (err error) {
	lifetime := nodeFileLifetime
	if f.isFounding() {
		lifetime = foundingLifetime
	}
	f.ClusterID, f.Node, f.Address, f.Hosts = w.ca.ClusterID(), n.ID, n.Addresses[0], w.file.Hosts(n)
	f.Expires = time.Now().Add(lifetime).UTC().Truncate(time.Second)
	if !f.IsRecovery {
		f.TLD, f.IsSigned = string(w.file.TLD.Name), w.file.TLD.Policy.Signing.Denial != registry.DenialNone
	}
	f.Attachments = w.file.Attachments
	f.Registry = w.file.Text
	if err := w.addEdits(f); err != nil {
		return err
	}
	settings := w.file.NodeSettings(n)
	if w.recipient != "" {
		settings["backup.recipient"] = w.recipient
	}
	if f.Settings, err = settings.TOML(); err != nil {
		return err
	}
	if f.isFounding() || f.Token != "" {
		bundle, err := w.ca.Issue(identity.KindNode, n.ID, f.Hosts, identity.DefaultNodeLifetime)
		if err != nil {
			return err
		}
		f.Credentials = bundle.Files()
	}
	return f.write()
}

// clusterAnswers is what a run of "setup -f" has got from the cluster.
type clusterAnswers struct {
	members     []*clusterpb.Member
	differences []string
	advice      string
	// tokens has a join token for each node that is no member yet.
	tokens map[string]string
}

// complete performs every run of "setup -f" after the first. It creates what the cluster lacks, and
// reports what differs.
func (w *workstation) complete(ctx context.Context) error {
	var found clusterAnswers
	client, err := w.withLogin(ctx, func(client *cli.Client) (err error) {
		found, err = w.completeCluster(ctx, client)
		return err
	})
	if err != nil {
		return err
	}
	defer client.Close()
	if err := w.updateRecoveryFile(ctx, client, found.members); err != nil {
		return err
	}
	var missing []registryfile.Node
	for _, n := range w.file.Nodes {
		f := &nodeFile{Token: found.tokens[n.ID]}
		if f.Token != "" {
			f.Peers = []string{client.Address}
			missing = append(missing, n)
		}
		if err := w.writeNodeFile(n, f); err != nil {
			return err
		}
	}
	if err := w.completeContext(); err != nil {
		return err
	}
	return w.printComparison(missing, found.differences, found.advice)
}

// completeCluster does all that needs a role. It writes no file, so another login can repeat it.
func (w *workstation) completeCluster(ctx context.Context, client *cli.Client) (found clusterAnswers, err error) {
	if found.differences, err = w.file.Complete(ctx, w.app, client); err != nil {
		return found, err
	}
	members, err := client.Members(ctx, &clusterpb.MembersRequest{})
	if err != nil {
		return found, cli.UserError(err)
	}
	found.members = members.GetMembers()
	found.differences = append(found.differences, w.memberDifferences(found.members)...)
	found.tokens = map[string]string{}
	for _, n := range w.file.Nodes {
		if slices.ContainsFunc(found.members, func(m *clusterpb.Member) bool { return m.GetId() == n.ID }) {
			continue
		}
		token, err := client.CreateToken(ctx, &clusterpb.CreateTokenRequest{
			Role: uint32(registry.RoleVoter), LifetimeSeconds: int64(nodeFileLifetime / time.Second), Reason: "cadastre setup",
		})
		if err != nil {
			return found, cli.UserError(err)
		}
		found.tokens[n.ID] = token.GetToken()
	}
	found.advice, err = w.file.NameServerAdvice(ctx, client)
	return found, err
}

func (w *workstation) memberDifferences(members []*clusterpb.Member) (differences []string) {
	for _, m := range members {
		at := slices.IndexFunc(w.file.Nodes, func(n registryfile.Node) bool { return n.ID == m.GetId() })
		if at < 0 {
			differences = append(differences, fmt.Sprintf("node %s is a member, but not in the file; to remove it: cadastre cluster remove %[1]s", m.GetId()))
		} else if listed := w.file.AdminAddresses()[at]; listed != m.GetGrpcAddress() {
			differences = append(differences,
				fmt.Sprintf("node %s: %s in the file, %s in force; to move it, see docs/operators/nodes.md", m.GetId(), listed, m.GetGrpcAddress()))
		}
	}
	return differences
}

func (w *workstation) printComparison(missing []registryfile.Node, differences []string, advice string) error {
	text := "The values that the file sets are in force.\n"
	if len(differences) > 0 {
		text = "The cluster differs from the file, and keeps its own values:\n"
	}
	for _, difference := range differences {
		text += "  " + cli.Printable(difference) + "\n"
	}
	text += "Omitted keys and the model are not compared. If you have changed epp_host, [node] or a file that it\n" +
		"names, run these commands. In any case delete the nodes' files afterwards, as they may hold passwords.\n"
	for _, n := range w.file.Nodes {
		if !slices.ContainsFunc(missing, func(other registryfile.Node) bool { return other.ID == n.ID }) {
			text += "\n" + nodeCommand(n, "--apply")
		}
	}
	if len(missing) > 0 {
		text += "\n\nSome nodes are no members yet. " + strings.TrimSpace(nodeCommands(missing))
	}
	return w.print(missing, differences, text+advice)
}

func (w *workstation) print(missing []registryfile.Node, differences []string, text string) error {
	files := []string{}
	for _, n := range missing {
		files = append(files, n.ID+nodeFileSuffix)
	}
	return w.app.PrintVerbatim(map[string]any{
		"cluster_id": w.ca.ClusterID(), "ca_dir": w.path(setupCADir), "node_files": files, "differences": cli.NonNil(differences),
	}, text)
}

func nodeCommands(nodes []registryfile.Node) string {
	text := "These files are secret, and expire. Set up the nodes in this order, then delete the files:\n\n"
	for _, n := range nodes {
		text += nodeCommand(n, "--start") + "\n"
	}
	return text
}

func nodeCommand(n registryfile.Node, flag string) string {
	return fmt.Sprintf("  ssh %s sudo cadastre setup --from - %s < %s%s", n.Addresses[0], flag, n.ID, nodeFileSuffix)
}
