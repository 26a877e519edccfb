package years_test

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// leave takes the zone out of signing, as the manual says, and back into it later.
func (z *zone) leave() {
	if z.leaving || z.policy.Signing.Denial == registry.DenialNone {
		return
	}
	z.leaving = true
	z.w.note("%s: on its way out of signing", z.name)
	z.w.in(time.Duration(1+z.w.random.IntN(200))*hour, func() {
		if len(z.parent.ds) > 0 {
			z.parent.put(nil)
		}
		z.w.in(z.propagation()+hour, func() {
			err := z.w.do(&fsmpb.Command{Body: &fsmpb.Command_ZoneDsGone{ZoneDsGone: &fsmpb.ZoneDSGone{Tld: string(z.name)}}})
			z.w.note("%s: key ds-gone: %v", z.name, err)
			z.unsign()
		})
	})
}

// unsign tries to end signing until it is not refused.
func (z *zone) unsign() {
	if !z.change("not signed any more", func(p *registry.TLDPolicy) {
		p.Signing.Denial, p.Signing.OptOut = registry.DenialNone, false
	}) {
		z.w.in(day, z.unsign)
		return
	}
	z.w.in(time.Duration(z.w.random.IntN(100*24))*hour, z.resume)
}

// resume signs the zone again, perhaps with other keys.
func (z *zone) resume() {
	if !z.change("signed again", func(p *registry.TLDPolicy) { p.Signing = z.anySigning() }) {
		z.w.in(hour, z.resume)
		return
	}
	z.leaving = false
}
