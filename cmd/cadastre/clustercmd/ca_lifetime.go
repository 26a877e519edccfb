package clustercmd

import (
	"cmp"
	"context"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
)

const nodeLifetimeHelp = "how long the nodes' new certificates are valid, in hours " +
	"(default: as chosen before, or else until the CA ends)"

// nodeLifetimes returns the lifetime of each member's next certificate. flag is the value of
// --lifetime, or 0 without it. A member that does not answer is left out, since the lifetime chosen
// for it is unknown.
func nodeLifetimes(
	ctx context.Context, a *cli.App, client *cli.Client, ca *identity.CA, flag time.Duration,
) (map[string]time.Duration, error) {
	if flag != 0 {
		if err := ca.CheckLifetime(flag); err != nil {
			return nil, err
		}
	}
	features, err := client.Features(ctx, &clusterpb.FeaturesRequest{})
	if err != nil {
		return nil, cli.UserError(err)
	}
	fallback := identity.DefaultNodeLifetime
	if flag == 0 && features.GetLevel() < registry.LevelNodeRevocation {
		fallback = identity.YearlyNodeLifetime
		a.Printf("Below feature level %d, the default for nodes is 397 days. Run \"cadastre ca renew\" once it is raised.\n",
			registry.LevelNodeRevocation)
	}
	members, err := askMembers(ctx, client)
	if err != nil {
		return nil, err
	}
	lifetimes := map[string]time.Duration{}
	for _, m := range members.GetMembers() {
		if m.GetReachable() {
			lifetimes[m.GetId()] = cmp.Or(flag, chosenLifetime(m), fallback)
		}
	}
	return lifetimes, nil
}

// chosenLifetime returns the lifetime that was chosen for a node's present certificate, or 0 if it
// has a default lifetime. The result is at least the lifetime of a staff certificate, so that a
// renewal ends the expiry warning of "cadastre status".
func chosenLifetime(m *clusterpb.Member) time.Duration {
	for _, c := range m.GetCertificates() {
		lifetime := time.Duration(c.GetExpiresAtMs()-c.GetValidFromMs())*time.Millisecond - identity.ClockSkewAllowance
		if c.GetExpiresAtMs() < c.GetAuthorityExpiresAtMs() && lifetime != identity.YearlyNodeLifetime {
			return max(lifetime, identity.DefaultOperatorLifetime)
		}
	}
	return 0
}
