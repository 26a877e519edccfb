package migration

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
)

// A loss is a named way in which an object is imported differently from how the source has it.
// These are the losses that are found in the files; those that the registry finds are defined in
// package fsm.
const (
	lossDates       core.ImportLoss = "dates"
	lossElements    core.ImportLoss = "elements"
	lossEmail       core.ImportLoss = "email"
	lossHostSponsor core.ImportLoss = "host_sponsor"
	lossMirrored    core.ImportLoss = "mirrored"
	lossOrphan      core.ImportLoss = "orphan_host"
	lossPartial     core.ImportLoss = "partial"
	lossPhone       core.ImportLoss = "phone"
	lossPostal      core.ImportLoss = "postal"
	lossRecords     core.ImportLoss = "records"
	lossRedirect    core.ImportLoss = "redirect"
)

// LossNames returns the names by which losses can be accepted, sorted.
func LossNames() (names []string) {
	for _, loss := range []core.ImportLoss{
		core.LossAddresses, core.LossContactID, core.LossContacts, core.LossDeletion, core.LossDS, core.LossDueTransfer, core.LossExpired, core.LossNameServers,
		core.LossOtherData, core.LossPolicy, core.LossPremium, core.LossRenewal, core.LossROID, core.LossStatuses, core.LossTransfer, core.LossTTLs,
		lossDates, core.LossDisclosure, lossElements, lossEmail, lossHostSponsor, lossMirrored, lossOrphan, lossPartial, lossPhone, lossPostal, lossRedirect,
		lossRecords,
	} {
		names = append(names, string(loss))
	}
	slices.Sort(names)
	return names
}

// CheckLossName returns an error unless name is the name of a loss.
func CheckLossName(name string) error {
	if !slices.Contains(LossNames(), name) {
		return fmt.Errorf("no loss is called %q; the names are %s", name, strings.Join(LossNames(), ", "))
	}
	return nil
}

// Due sums up what will happen to imported objects because their dates have already passed.
type Due struct {
	// Expired are the names that leave the zone unless they are renewed.
	Expired int `json:"expired"`
	// Deleted counts the names whose purge, or the step before the purge, was postponed.
	Deleted int `json:"deleted"`
	// Transferred are the objects that go to another registrar at once.
	Transferred int `json:"transferred"`
	// Renewed are the names that are renewed at once, and ChargedMinor what that costs, by currency.
	Renewed      int              `json:"renewed"`
	ChargedMinor map[string]int64 `json:"charged_minor,omitempty"`
	// ChargedThousandths is exact for the currencies with three decimals; ChargedMinor has whole hundredths.
	ChargedThousandths map[string]int64 `json:"charged_thousandths,omitempty"`
}

func (d *Due) add(finding *fsmpb.FieldError) {
	switch core.ImportLoss(finding.GetField()) {
	case core.LossExpired:
		d.Expired++
	case core.LossDeletion:
		d.Deleted++
	case core.LossDueTransfer:
		d.Transferred++
	case core.LossRenewal:
		d.Renewed++
		text, currency, _ := strings.Cut(finding.GetValue(), " ")
		if minor, err := registry.ParseHundredths(text); err == nil {
			sum := d.charged(currency).Plus(money.Of(minor))
			d.ChargedMinor[currency] = sum.Hundredths()
			if registry.UnitOf(currency) == registry.Thousandths {
				d.ChargedThousandths[currency] = sum.Thousandths()
			}
		}
	}
}

func (d *Due) charged(currency string) money.Amount {
	return money.Of(cmp.Or(registry.FromThousandths(d.ChargedThousandths[currency]), d.ChargedMinor[currency]))
}

func (d *Due) text() string {
	if d.Expired+d.Deleted+d.Transferred+d.Renewed == 0 {
		return ""
	}
	return fmt.Sprintf("\nPast their dates:\n%9d leave the zone unless they are renewed in time\n%9d are purged later than was due\n"+
		"%9d go to another registrar at once\n%9d are renewed and charged at once%s\n", d.Expired, d.Deleted, d.Transferred, d.Renewed, d.chargedText())
}

func (d *Due) chargedText() (text string) {
	for _, currency := range slices.Sorted(maps.Keys(d.ChargedMinor)) {
		text += ", " + d.charged(currency).FormatWithCurrency(currency)
	}
	return text
}

// loseNamed reports a loss that makes the import fail unless it is accepted by its name.
func (m *importer) loseNamed(loss core.ImportLoss, of *record, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	name := string(loss)
	switch {
	case of != nil && of.isTrial:
	case name == "":
		m.report(findingLoss, of, format, text)
	case slices.Contains(m.accepted, name):
		m.summary.Accepted[name]++
		m.acceptMissingRecords(of, loss)
		m.report(findingAccepted, of, format, text+" ["+name+"]")
	default:
		m.summary.Losses[name]++
		if isForecast(loss) {
			m.summary.transient++
		}
		m.report(findingLoss, of, format, text+" ["+name+"]")
	}
}

// addLoss stores a loss in the record instead of reporting it at once, because a later record may
// still supersede this one.
func (r *record) addLoss(loss core.ImportLoss, text string) {
	if line := string(loss) + "\t" + printable(text) + "\n"; !strings.Contains(r.loss, line) {
		r.loss += line
	}
}

func (m *importer) reportLosses(r *record) {
	for line := range strings.Lines(r.loss) {
		name, text, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		m.loseNamed(core.ImportLoss(name), r, "%s", text)
	}
}

func countsText(counts map[string]int) string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprint(name, " ", counts[name]))
	}
	return strings.Join(parts, ", ")
}
