package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/devcluster"
	"cadastre/internal/pause"
	"cadastre/registry"
)

// adminTimeout bounds one call of an operator; it covers an election.
const adminTimeout = 45 * time.Second

const urgentHelp = "do not wait for two-person approval; a second person confirms the command afterwards"

// connFlags say which cluster to talk to, and as whom.
type connFlags struct {
	context, dev, node, addr, ca, cert, key string
	// urgent has done at once what takes a second person, who confirms it later.
	urgent bool
}

func (f *connFlags) register(cmd *cobra.Command) {
	flags := cmd.PersistentFlags()
	flags.StringVar(&f.dev, "dev", "", "directory of a running \"cadastre dev\" cluster, in place of the other connection flags")
	flags.StringVar(&f.node, "node", "", "with --dev: the node to talk to (default: the first that answers)")
	flags.StringVar(&f.context, "context", "", contextHelp)
	flags.StringVar(&f.addr, "addr", "", "host:port of a node's admin service; separate several with commas (environment: CADASTRE_ADDR)")
	flags.StringVar(&f.ca, "ca", "", "the cluster's CA certificate, PEM (environment: CADASTRE_CA)")
	flags.StringVar(&f.cert, "cert", "", "your staff certificate (from \"cadastre ca operator\"), PEM (environment: CADASTRE_CERT)")
	flags.StringVar(&f.key, "key", "", "the private key of that certificate, PEM (environment: CADASTRE_KEY)")
	flags.BoolVar(&f.urgent, "urgent", false, urgentHelp)
}

// resolve returns the addresses to try and the files to use.
func (f *connFlags) resolve() (addresses []string, paths identity.Paths, err error) {
	if f.dev == "" {
		return f.resolveCluster()
	}
	info, err := devcluster.ReadInfo(f.dev)
	if err != nil {
		return nil, paths, err
	}
	for _, n := range info.Nodes {
		if f.node == "" || f.node == n.ID {
			addresses = append(addresses, n.Admin)
		}
	}
	if len(addresses) == 0 {
		return nil, paths, fmt.Errorf("%s has no node %q", f.dev, f.node)
	}
	if f.addr != "" {
		addresses = addressList(f.addr)
	}
	return addresses, identity.Paths{CA: info.CA, Certificate: info.Operator.Cert, Key: info.Operator.Key}, nil
}

// resolveCluster is resolve for a cluster that is no "cadastre dev".
func (f *connFlags) resolveCluster() (addresses []string, paths identity.Paths, err error) {
	addr, ca, cert, key := f.addr, f.ca, f.cert, f.key
	err = completeConnection(f.context, []connSetting{
		{&addr, "CADASTRE_ADDR", func(c *connContext) string { return strings.Join(c.Addr, ",") }},
		{&ca, "CADASTRE_CA", func(c *connContext) string { return c.CA }},
		{&cert, "CADASTRE_CERT", func(c *connContext) string { return c.Cert }},
		{&key, "CADASTRE_KEY", func(c *connContext) string { return c.Key }},
	})
	if err != nil {
		return nil, paths, err
	}
	if addresses = addressList(addr); len(addresses) == 0 || ca == "" || cert == "" || key == "" {
		return nil, paths, &usageError{"give --dev DIR, or all of --addr, --ca, --cert and --key, or --context NAME"}
	}
	return addresses, identity.Paths{CA: ca, Certificate: cert, Key: key}, nil
}

// admin is a connection to the Admin service of one node.
type admin struct {
	clusterpb.AdminClient
	conn    *grpc.ClientConn
	creds   *identity.Credentials
	address string // of the node that is asked
}

// dial returns a connection to the first node that answers.
func (f *connFlags) dial(ctx context.Context) (*admin, error) {
	addresses, paths, err := f.resolve()
	if err != nil {
		return nil, err
	}
	creds, err := identity.LoadCredentials(paths, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	return f.dialFirst(ctx, creds, addresses)
}

// dialFirst is dial with given credentials and addresses. Every call over the connection says whether
// it is urgent.
func (f *connFlags) dialFirst(ctx context.Context, creds *identity.Credentials, addresses []string) (*admin, error) {
	var errs []error
	for _, address := range addresses {
		client, err := dialAdmin(ctx, creds, address)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		if f.urgent {
			client.AdminClient = clusterpb.NewAdminClient(urgentConn{client.conn})
		}
		return client, nil
	}
	return nil, errors.Join(errs...)
}

// urgentConn marks calls as urgent. Streams only read.
type urgentConn struct{ grpc.ClientConnInterface }

func (c urgentConn) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	return c.ClientConnInterface.Invoke(metadata.AppendToOutgoingContext(ctx, cluster.UrgentKey, "1"), method, request, reply, options...)
}

// dialAdmin connects to the admin service at the address and sees that it answers.
func dialAdmin(ctx context.Context, creds *identity.Credentials, address string) (*admin, error) {
	return dialNode(ctx, creds, "", address)
}

// dialNode is dialAdmin for one node, whose certificate must be that of its id.
func dialNode(ctx context.Context, creds *identity.Credentials, nodeID, address string) (*admin, error) {
	conn, err := cluster.Dial(creds, nodeID, address)
	if err != nil {
		return nil, err
	}
	client := &admin{AdminClient: clusterpb.NewAdminClient(conn), conn: conn, creds: creds, address: address}
	probe, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	if _, err := client.StateHash(probe, &clusterpb.StateHashRequest{}); err != nil {
		client.close()
		return nil, fmt.Errorf("ask the node at %s: %w", address, plainError(err))
	}
	return client, nil
}

func (c *admin) close() { _ = c.conn.Close() } // nothing depends on it any more

// execute commits an operator's command and returns its result; a refusal is an error.
func (c *admin) execute(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, adminTimeout)
	defer cancel()
	response, err := c.Execute(ctx, &clusterpb.ExecuteRequest{Command: command})
	if err != nil {
		return nil, plainError(err)
	}
	if err := fsm.ResultError(response.GetResult()); err != nil {
		return nil, err
	}
	return response.GetResult(), nil
}

// withAdmin runs fn over a connection, under the usual time limit.
func (f *connFlags) withAdmin(cmd *cobra.Command, fn func(ctx context.Context, client *admin) error) error {
	ctx, cancel := context.WithTimeout(cmd.Context(), adminTimeout)
	defer cancel()
	client, err := f.dial(ctx)
	if err != nil {
		return err
	}
	defer client.close()
	return fn(ctx, client)
}

// nextChunk returns the next piece of an answer whose last piece says that it is the last.
func nextChunk[T any](stream grpc.ServerStreamingClient[T]) (*T, error) {
	chunk, err := stream.Recv()
	if errors.Is(err, io.EOF) {
		return nil, errors.New("the answer broke off; ask again")
	}
	if err != nil {
		return nil, plainError(err)
	}
	return chunk, nil
}

// plainError turns the error of a call into one for people.
func plainError(err error) error {
	converted := clusterpb.ErrorFromStatus(err)
	if _, bare := status.FromError(converted); bare {
		return grpcMessage(converted)
	}
	return converted
}

// whileLeaderless repeats what fails for want of a leader: with the short heartbeats of a dev cluster a busy machine often changes it.
func whileLeaderless(ctx context.Context, do func() error) error {
	for {
		err := do()
		refused, ok := errors.AsType[*registry.Error](err)
		isPassing := ok && (refused.Code == registry.CodeUnavailable || refused.Code == registry.CodeOutcomeUnknown)
		if !isPassing || pause.For(ctx, leaderRetryInterval) != nil {
			return err
		}
	}
}

// leaderRetryInterval is the pause between two attempts of whileLeaderless.
const leaderRetryInterval = 25 * time.Millisecond
