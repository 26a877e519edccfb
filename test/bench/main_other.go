//go:build !linux

package main

import (
	"context"
	"fmt"
)

func runCrowd(context.Context, []string) error  { return skip("crowd") }
func runDNS(context.Context, []string) error    { return skip("dns") }
func runGuard(context.Context, []string) error  { return skip("guard") }
func runNight(context.Context, []string) error  { return skip("night") }
func runPlanet(context.Context, []string) error { return skip("planet") }
func runSigner(context.Context, []string) error { return skip("signer") }
func runSoak(context.Context, []string) error   { return skip("soak") }
func runScale(context.Context, []string) error  { return skip("scale") }
func runSweep(context.Context, []string) error  { return skip("sweep") }
func runWeek(context.Context, []string) error   { return skip("week") }

func skip(name string) error {
	fmt.Printf("SKIPPED: bench %s needs Linux\n", name)
	return nil
}
