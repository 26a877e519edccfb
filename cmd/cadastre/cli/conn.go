package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync"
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

// AdminTimeout bounds one call of an operator; it covers an election.
const AdminTimeout = 45 * time.Second

// UrgentHelp is the help text of --urgent.
const UrgentHelp = "do not wait for two-person approval; a second person confirms the command afterwards"

// ConnFlags say which cluster to talk to, and as whom.
type ConnFlags struct {
	Context, Dev, node, Addr, CA, Cert, Key string
	// urgent has done at once what takes a second person, who confirms it later.
	urgent bool
}

// AddFlags adds the connection flags to a command and its subcommands.
func (f *ConnFlags) AddFlags(cmd *cobra.Command) {
	flags := cmd.PersistentFlags()
	flags.StringVar(&f.Dev, "dev", "", "directory of a running \"cadastre dev\" cluster, in place of the other connection flags")
	flags.StringVar(&f.node, "node", "", "with --dev: the node to talk to (default: the first that answers)")
	flags.StringVar(&f.Context, "context", "", ContextHelp)
	flags.StringVar(&f.Addr, "addr", "", "host:port of a node's admin service; separate several with commas (environment: CADASTRE_ADDR)")
	flags.StringVar(&f.CA, "ca", "", "the cluster's CA certificate, PEM (environment: CADASTRE_CA)")
	flags.StringVar(&f.Cert, "cert", "", "your staff certificate (from \"cadastre ca operator\"), PEM (environment: CADASTRE_CERT)")
	flags.StringVar(&f.Key, "key", "", "the private key of that certificate, PEM (environment: CADASTRE_KEY)")
	flags.BoolVar(&f.urgent, "urgent", false, UrgentHelp)
}

// Resolve returns the addresses to try and the files to use.
func (f *ConnFlags) Resolve() (addresses []string, paths identity.Paths, err error) {
	if f.Dev == "" {
		return f.resolveCluster()
	}
	if f.Cert != "" || f.Key != "" {
		return nil, paths, &UsageError{"--dev connects as the cluster's own operator: to use --cert and --key, give --addr and --ca in its place"}
	}
	info, err := devcluster.ReadInfo(f.Dev)
	if err != nil {
		return nil, paths, err
	}
	for _, n := range info.Nodes {
		if f.node == "" || f.node == n.ID {
			addresses = append(addresses, n.Admin)
		}
	}
	if len(addresses) == 0 {
		return nil, paths, fmt.Errorf("%s has no node %q", f.Dev, f.node)
	}
	if f.Addr != "" {
		addresses = addressList(f.Addr)
	}
	return addresses, identity.Paths{CA: info.CA, Certificate: info.Operator.Cert, Key: info.Operator.Key}, nil
}

// resolveCluster is resolve for a cluster that is no "cadastre dev".
func (f *ConnFlags) resolveCluster() (addresses []string, paths identity.Paths, err error) {
	addr, ca, cert, key := f.Addr, f.CA, f.Cert, f.Key
	err = CompleteConnection(f.Context, []ConnSetting{
		{&addr, "CADASTRE_ADDR", func(c *ConnContext) string { return strings.Join(c.Addr, ",") }},
		{&ca, "CADASTRE_CA", func(c *ConnContext) string { return c.CA }},
		{&cert, "CADASTRE_CERT", func(c *ConnContext) string { return c.Cert }},
		{&key, "CADASTRE_KEY", func(c *ConnContext) string { return c.Key }},
	})
	if err != nil {
		return nil, paths, err
	}
	if addresses = addressList(addr); len(addresses) == 0 || ca == "" || cert == "" || key == "" {
		return nil, paths, &UsageError{"give --dev DIR, or all of --addr, --ca, --cert and --key, or --context NAME. " +
			"If you have no registry yet, \"cadastre dev\" runs a trial and \"cadastre init\" begins a real one"}
	}
	return addresses, identity.Paths{CA: ca, Certificate: cert, Key: key}, nil
}

// Client is a connection to the Admin service of one node.
type Client struct {
	clusterpb.AdminClient
	conn        *grpc.ClientConn
	Credentials *identity.Credentials
	Address     string // of the node that is asked
	lacksLeader bool   // when it was dialled
	levels      func() (*fsm.Levels, error)
}

// Dial returns a connection to the first node that has a leader, or else the first that answers.
func (f *ConnFlags) Dial(ctx context.Context) (*Client, error) {
	if client, err := f.dialRehearsal(ctx); client != nil || err != nil {
		return client, err
	}
	addresses, paths, err := f.Resolve()
	if err != nil {
		return nil, err
	}
	creds, err := identity.LoadCredentials(paths, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	return f.DialFirst(ctx, creds, addresses)
}

// DialFirst is dial with given credentials and addresses. Every call over the connection says whether
// it is urgent.
func (f *ConnFlags) DialFirst(ctx context.Context, creds *identity.Credentials, addresses []string) (*Client, error) {
	client, err := dialBest(ctx, creds, addresses)
	if err != nil {
		return nil, blameCertificate(creds, err)
	}
	if f.urgent {
		client.AdminClient = clusterpb.NewAdminClient(urgentConn{client.conn})
	}
	return client, nil
}

// leaderSearch bounds the search for a node with a leader once another has answered, so that dead
// nodes leave the command most of its time.
const leaderSearch = AdminTimeout / 3

func dialBest(ctx context.Context, creds *identity.Credentials, addresses []string) (*Client, error) {
	var errs []error
	for i, address := range addresses {
		client, err := DialAdmin(ctx, creds, address)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		if client.lacksLeader {
			if better := dialWithLeader(ctx, creds, addresses[i+1:]); better != nil {
				client.Close()
				return better, nil
			}
		}
		return client, nil
	}
	return nil, errors.Join(errs...)
}

// dialWithLeader returns nil if none of the nodes has a leader.
func dialWithLeader(ctx context.Context, creds *identity.Credentials, addresses []string) *Client {
	ctx, cancel := context.WithTimeout(ctx, leaderSearch)
	defer cancel()
	for _, address := range addresses {
		client, err := DialAdmin(ctx, creds, address)
		if err != nil {
			continue
		}
		if !client.lacksLeader {
			return client
		}
		client.Close()
	}
	return nil
}

// urgentConn marks calls as urgent. Streams only read.
type urgentConn struct{ grpc.ClientConnInterface }

func (c urgentConn) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	return c.ClientConnInterface.Invoke(metadata.AppendToOutgoingContext(ctx, cluster.UrgentKey, "1"), method, request, reply, options...)
}

// DialAdmin connects to the admin service at the address and sees that it answers.
func DialAdmin(ctx context.Context, creds *identity.Credentials, address string) (*Client, error) {
	return DialNode(ctx, creds, "", address)
}

// DialNode is DialAdmin for one node, whose certificate must be that of its id.
func DialNode(ctx context.Context, creds *identity.Credentials, nodeID, address string) (*Client, error) {
	conn, err := cluster.Dial(creds, nodeID, address)
	if err != nil {
		return nil, err
	}
	client := &Client{AdminClient: clusterpb.NewAdminClient(conn), conn: conn, Credentials: creds, Address: address}
	probe, cancel := context.WithTimeout(ctx, cluster.DialTimeout+cluster.StatusTimeout)
	defer cancel()
	answer, err := client.StateHash(probe, &clusterpb.StateHashRequest{})
	if err != nil {
		client.Close()
		return nil, fmt.Errorf("ask the node at %s: %w", address, UserError(err))
	}
	client.levels = sync.OnceValues(fsm.NewLevels)
	client.lacksLeader = answer.GetLacksLeader()
	return client, nil
}

// DialLeader connects to the node that leads.
func (c *Client) DialLeader(ctx context.Context) (*Client, *clusterpb.Member, error) {
	members, err := c.Members(ctx, &clusterpb.MembersRequest{})
	if err != nil {
		return nil, nil, UserError(err)
	}
	for _, m := range members.GetMembers() {
		if m.GetIsLeader() {
			leader, err := DialAdmin(ctx, c.Credentials, m.GetGrpcAddress())
			return leader, m, err
		}
	}
	return nil, nil, errors.New("no node leads; see `cadastre cluster members`")
}

// Close closes the connection.
func (c *Client) Close() {
	if c.conn != nil { // a rehearsal has none
		_ = c.conn.Close() // nothing depends on it any more
	}
}

// Commit commits an operator's command and returns its result; a refusal is an error. In a dry run
// it is Try.
func (c *Client) Commit(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	if err := c.CheckLevel(ctx, command); err != nil {
		return nil, err
	}
	if IsDryRun(ctx) {
		return nil, c.Try(ctx, command)
	}
	ctx, cancel := context.WithTimeout(ctx, AdminTimeout)
	defer cancel()
	response, err := c.Execute(ctx, &clusterpb.ExecuteRequest{Command: command})
	if err != nil {
		return nil, UserError(err)
	}
	if err := fsm.ResultError(response.GetResult()); err != nil {
		return nil, err
	}
	return response.GetResult(), nil
}

// WithAdmin runs fn over a connection, under the usual time limit.
func (f *ConnFlags) WithAdmin(cmd *cobra.Command, fn func(ctx context.Context, client *Client) error) error {
	ctx, cancel := context.WithTimeout(cmd.Context(), AdminTimeout)
	defer cancel()
	client, err := f.Dial(ctx)
	if err != nil {
		return err
	}
	defer client.Close()
	return fn(ctx, client)
}

// Call connects, makes one call of the admin service and disconnects. The method is given as
// (*Client).ListTLDs, and its error is returned as UserError words it.
func Call[Request, Response any](cmd *cobra.Command, f *ConnFlags,
	method func(*Client, context.Context, *Request, ...grpc.CallOption) (*Response, error), request *Request,
) (response *Response, err error) {
	err = f.WithAdmin(cmd, func(ctx context.Context, client *Client) (err error) {
		if response, err = method(client, ctx, request); err != nil {
			return UserError(err)
		}
		return nil
	})
	return response, err
}

// NextChunk returns the next piece of an answer whose last piece says that it is the last.
func NextChunk[T any](stream grpc.ServerStreamingClient[T]) (*T, error) {
	chunk, err := stream.Recv()
	if errors.Is(err, io.EOF) {
		return nil, errors.New("the answer broke off; ask again")
	}
	if err != nil {
		return nil, UserError(err)
	}
	return chunk, nil
}

// UserError turns the error of a call into one for people.
func UserError(err error) error {
	converted := clusterpb.ErrorFromStatus(err)
	if _, bare := status.FromError(converted); bare {
		return grpcMessage(converted)
	}
	return converted
}

// RetryWithoutLeader repeats what fails for want of a leader: with the short heartbeats of a dev
// cluster a busy machine often changes it.
func RetryWithoutLeader(ctx context.Context, do func() error) error {
	for {
		err := do()
		refused, ok := errors.AsType[*registry.Error](err)
		isPassing := ok && (refused.Code == registry.CodeUnavailable || refused.Code == registry.CodeOutcomeUnknown)
		if !isPassing || pause.For(ctx, leaderRetryInterval) != nil {
			return err
		}
	}
}

// leaderRetryInterval is the pause between two attempts of RetryWithoutLeader.
const leaderRetryInterval = 25 * time.Millisecond
