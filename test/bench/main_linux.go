package main

import (
	"context"

	"cadastre/test/bench/crowd"
	"cadastre/test/bench/dns"
	"cadastre/test/bench/guard"
	"cadastre/test/bench/night"
	"cadastre/test/bench/planet"
	"cadastre/test/bench/scale"
	"cadastre/test/bench/soak"
	"cadastre/test/bench/sweep"
	"cadastre/test/bench/week"
)

func runCrowd(ctx context.Context, args []string) error  { return crowd.Run(ctx, args) }
func runDNS(ctx context.Context, args []string) error    { return dns.Run(ctx, args) }
func runGuard(ctx context.Context, args []string) error  { return guard.Run(ctx, args) }
func runNight(ctx context.Context, args []string) error  { return night.Run(ctx, args) }
func runPlanet(ctx context.Context, args []string) error { return planet.Run(ctx, args) }
func runSigner(ctx context.Context, args []string) error { return dns.RunSigner(ctx, args) }
func runSoak(ctx context.Context, args []string) error   { return soak.Run(ctx, args) }
func runScale(ctx context.Context, args []string) error  { return scale.Run(ctx, args) }
func runSweep(ctx context.Context, args []string) error  { return sweep.Run(ctx, args) }
func runWeek(ctx context.Context, args []string) error   { return week.Run(ctx, args) }
