package main

import (
	"context"

	"cadastre/bench/dns"
	"cadastre/bench/night"
	"cadastre/bench/soak"
)

func runDNS(ctx context.Context, args []string) error   { return dns.Run(ctx, args) }
func runNight(ctx context.Context, args []string) error { return night.Run(ctx, args) }
func runSoak(ctx context.Context, args []string) error  { return soak.Run(ctx, args) }
