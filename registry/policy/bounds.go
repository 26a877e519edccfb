package policy

import (
	"reflect"
	"strconv"
	"strings"

	"cadastre/registry"
)

// maxPeriodDays is how long the periods of the life of a domain last together: a mistyped one does not last for ever.
const maxPeriodDays = 365

// CheckCurrency says whether the text is a currency as registrars are shown it (RFC 8748
// section 3.2).
func CheckCurrency(currency string) error {
	if len(currency) != 3 || strings.Trim(currency, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != "" {
		return &registry.Error{Code: registry.CodeParameterPolicy, Field: "currency", Value: currency, Reason: "a currency is three capital letters of ISO 4217"}
	}
	return nil
}

// CheckBounds says whether the money and the periods of a policy are within what a registration
// can have.
func CheckBounds(p *registry.TLDPolicy) error {
	if err := CheckCurrency(p.Currency); err != nil {
		return err
	}
	if err := checkLargest(reflect.ValueOf(p).Elem(), ""); err != nil {
		return err
	}
	// A restore renews an expired domain by a year, which must not have passed by then.
	report := p.RestoreReportDays
	if report == 0 {
		report = DefaultRestoreReportDays
	}
	if max(p.ExpiryGraceDays, p.AutoRenewGraceDays)+p.RedemptionDays+report >= maxPeriodDays {
		return &registry.Error{Code: registry.CodeParameterPolicy, Field: "redemption_days",
			Reason: "the grace after expiry, the redemption period and the time for the report of a restore last less than a year together"}
	}
	return nil
}

// checkLargest says whether the settings are within the bounds that registry.TLDPolicy lists. The prefix is that of their keys.
func checkLargest(settings reflect.Value, prefix string) error {
	for i := range settings.NumField() {
		f, value := settings.Type().Field(i), settings.Field(i)
		key := prefix + f.Tag.Get("toml")
		if value.Kind() == reflect.Struct {
			if err := checkLargest(value, key+"."); err != nil {
				return err
			}
		}
		largest, err := strconv.ParseUint(f.Tag.Get("max"), 10, 64)
		if err != nil || value.Uint() <= largest { // no bound
			continue
		}
		reason := "it is at most " + f.Tag.Get("max")
		if strings.HasSuffix(key, "_days") {
			reason = "the period lasts at most " + f.Tag.Get("max") + " days"
		}
		return &registry.Error{Code: registry.CodeParameterPolicy, Field: key, Reason: reason}
	}
	return nil
}
