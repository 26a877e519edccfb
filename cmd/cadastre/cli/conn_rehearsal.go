package cli

import (
	"context"

	"cadastre/cluster/clusterpb"
)

type rehearsalKey struct{}

// InRehearsal returns a context in which ConnFlags.Dial calls connect instead of connecting to a
// cluster.
func InRehearsal(ctx context.Context, connect func() (clusterpb.AdminClient, error)) context.Context {
	return context.WithValue(ctx, rehearsalKey{}, connect)
}

// dialRehearsal returns the client for a rehearsal's copy of the state. Outside a rehearsal it
// returns neither a client nor an error.
func (f *ConnFlags) dialRehearsal(ctx context.Context) (*Client, error) {
	connect, found := ctx.Value(rehearsalKey{}).(func() (clusterpb.AdminClient, error))
	if !found {
		return nil, nil
	}
	if *f != (ConnFlags{urgent: f.urgent}) {
		return nil, &UsageError{"a command of a script works on the copy: leave out the connection flags"}
	}
	service, err := connect()
	if err != nil {
		return nil, err
	}
	return &Client{AdminClient: service}, nil
}
