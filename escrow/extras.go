package escrow

import (
	"cmp"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/zone"
)

const (
	// EndDate is the prefix of the text in a grace period's status, which gives the period's end as
	// EPP responses do. The schema has no other place for that date.
	EndDate = "endDate="
	// ExtraTarget is the target of the XML processing instructions, called extras, that hold data
	// for which RFC 9022 has no element but which a rebuilt registry would miss: <?cadastre ttl_NS
	// 300?>. Schemas and other programs ignore processing instructions, whereas ICANN's tests
	// refuse additional namespaces.
	ExtraTarget = "cadastre"
	// PatternSuffix follows the class in the name of the instruction for a reserved pattern.
	PatternSuffix = "_pattern"
)

func (w *writer) extra(name, value string) {
	if value != "" {
		w.b = append(w.b, "<?"+ExtraTarget+" "+name+" "+url.PathEscape(value)+"?>"...)
	}
}

func (w *writer) extraTime(name string, at time.Time) {
	if !at.IsZero() {
		w.extra(name, at.UTC().Format(timeLayout))
	}
}

func (w *writer) ttls(ttls registry.TTLs) {
	for _, ttl := range ttls {
		w.extra("ttl_"+string(ttl.Type), strconv.FormatUint(uint64(ttl.Seconds), 10))
	}
}

func (w *writer) domainExtras(d *registry.Domain) {
	w.ttls(d.TTLs)
	w.extraTime("expiry_grace_ends_at", d.ExpiryGraceEndsAt)
	w.extraTime("restore_requested_at", d.RestoreRequestedAt)
	w.extraTime("redemption_ends_at", d.RedemptionEndsAt)
	w.extraTime("paused_at", d.PausedAt)
	if d.HasRegistryLock {
		w.extra("has_registry_lock", "true")
	}
	w.extra("price_class", d.PriceClass)
	if p := d.Agreed; d.PriceClass != "" && !p.At.IsZero() {
		w.extra("agreed_prices", registry.Hundredths.Format(p.RenewMinor)+" "+registry.Hundredths.Format(p.RestoreMinor)+" "+p.At.UTC().Format(timeLayout))
	}
	shown := d.Statuses.Shown()
	for _, status := range d.Statuses {
		if !shown.Has(status) {
			w.extra("statuses", string(status))
		}
	}
}

// variantOrigin writes the extra that links variants which change hands together, even if they have
// no registrant. The originalName of RFC 9022 cannot express that link, because the first name of a
// set of variants may have been purged.
func (c *content) variantOrigin(d *registry.Domain) {
	if !c.hasVariantOrigins {
		return
	}
	originOf := c.tx.VariantOrigin
	if c.past != nil {
		originOf = c.past.VariantOrigin
	}
	if origin := originOf(d); origin != d.ROID {
		c.w.extra("variant_origin", string(origin))
	}
}

// ownDelegation writes, for a redirected domain, the delegation that it gets back when its case
// closes, in the notation of a zone file. It also writes the domain's own holds.
func (w *writer) ownDelegation(d *registry.Domain) {
	if d.Redirect == nil {
		return
	}
	var parts []string
	for _, host := range d.NameServers {
		parts = append(parts, "NS "+string(host))
	}
	for _, host := range d.HostAttributes {
		server := "NS " + string(host.Name)
		for _, address := range host.Addresses {
			server += " " + address.String()
		}
		parts = append(parts, server)
	}
	for _, ds := range zone.DelegationSigners(d) {
		parts = append(parts, fmt.Sprintf("DS %d %d %d %X", ds.KeyTag, ds.Algorithm, ds.DigestType, ds.Digest))
	}
	for _, status := range d.OwnStatuses() {
		if status == registry.StatusClientHold || status == registry.StatusServerHold {
			parts = append(parts, string(status))
		}
	}
	w.extra("own_delegation", cmp.Or(strings.Join(parts, ", "), "none"))
}

func (w *writer) additionalEmail(email registry.AdditionalEmail) {
	if email.Primary {
		w.extra("primary_email", email.Address)
	} else {
		w.extra("additional_email", email.Address)
	}
}
