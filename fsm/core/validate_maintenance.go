package core

import (
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// Bounds of one maintenance: with all of them reached it fits a frame of EPP.
const (
	maxMaintenanceTypes        = 5
	maxMaintenanceSystems      = 20
	maxMaintenanceDescriptions = 5
	maxMaintenanceTLDs         = 100
	maxDescriptionOctets       = 4000
	maxMaintenanceLength       = 366 * 24 * time.Hour // a longer one is a mistyped year
	maxCourtesyHours           = 90 * 24
)

func (k *Checker) maintenanceCreate(c *fsmpb.MaintenanceCreate) {
	k.roid(c.GetRoid())
	k.maintenanceItem(c.GetItem())
}

func (k *Checker) maintenanceUpdate(c *fsmpb.MaintenanceUpdate) {
	k.Text("id", c.GetId())
	k.maintenanceItem(c.GetItem())
}

func (k *Checker) maintenanceCancel(c *fsmpb.MaintenanceCancel) {
	k.Text("id", c.GetId())
}

func (k *Checker) maintenanceItem(item *fsmpb.MaintenanceItem) {
	k.Require(item != nil, "item", "", "a maintenance says what is done")
	k.Require(len(item.ProtoReflect().GetUnknown()) == 0, "item", "", "the maintenance holds fields that this version does not know")
	k.token("name", item.GetName(), false)
	k.Count("type", len(item.GetTypes()), maxMaintenanceTypes)
	for _, t := range item.GetTypes() {
		k.maintenanceText("type", t, MaxTextChars)
		k.Require(!t.GetHtml(), "type", "", "a type is plain text")
	}
	k.Count("system", len(item.GetSystems()), maxMaintenanceSystems)
	k.Require(len(item.GetSystems()) > 0, "system", "", "a maintenance names a system at least (RFC 9167 section 2.3)")
	for _, s := range item.GetSystems() {
		k.token("system", s.GetName(), true)
		k.token("host", s.GetHost(), false)
		k.Require(slices.Contains(registry.MaintenanceImpacts(), s.GetImpact()), "impact", s.GetImpact(), "an impact is none, partial or full")
	}
	k.Require(slices.Contains(registry.MaintenanceEnvironments(), item.GetEnvironment()), "environment", item.GetEnvironment(), "an environment is production, ote, staging, dev or custom")
	k.token("environment", item.GetEnvironmentName(), item.GetEnvironment() == "custom")
	k.TimeInRange("start", item.GetStartMs())
	k.TimeInRange("end", item.GetEndMs())
	length := item.GetEndMs() - item.GetStartMs()
	k.Require(length > 0 && length <= maxMaintenanceLength.Milliseconds(), "end", "", "a maintenance ends after it starts, within a year")
	k.token("detail", item.GetDetail(), false)
	k.Require(!strings.ContainsAny(item.GetDetail(), " <>\"{}|\\^`%#") && (item.GetDetail() == "" || strings.HasPrefix(item.GetDetail(), "https://") || strings.HasPrefix(item.GetDetail(), "http://")),
		"detail", item.GetDetail(), "the detail is an http or https URI without escapes")
	k.Count("description", len(item.GetDescriptions()), maxMaintenanceDescriptions)
	for _, d := range item.GetDescriptions() {
		k.maintenanceText("description", d, maxDescriptionOctets)
	}
	k.Count("tld", len(item.GetTlds()), maxMaintenanceTLDs)
	for i, tld := range item.GetTlds() {
		k.Name("tld", tld)
		k.Require(!slices.Contains(item.GetTlds()[:i], tld), "tld", tld, "a TLD is named once")
	}
	k.Require(item.GetCourtesyHours() <= maxCourtesyHours, "courtesy_hours", "", "registrars are reminded at most %d hours before", maxCourtesyHours)
}

// token requires a line of text without control characters or white space at its ends.
func (k *Checker) token(field, value string, required bool) {
	k.Require(!required || value != "", field, "", "a value is required")
	k.Require(len(value) <= MaxTextChars, field, "", "the text is longer than %d octets", MaxTextChars)
	k.Require(value == strings.Join(strings.FieldsFunc(value, unicode15.IsSpace), " ") && isXMLText(value), field, "", "the text holds control characters, or white space that EPP does not keep")
}

func (k *Checker) maintenanceText(field string, t *fsmpb.MaintenanceText, most int) {
	k.Require(t.GetText() != "" && len(t.GetText()) <= most, field, "", "a text has 1 to %d octets", most)
	k.Require(isXMLText(t.GetText()), field, "", "the text holds control characters")
	k.Require(t.GetLang() == "" || isLanguageTag(t.GetLang()), "lang", t.GetLang(), "a language is a tag such as en or pt-BR (RFC 5646)")
}

// isXMLText says whether every character can be written in XML 1.0 and is none of control but
// tabs and ends of lines.
func isXMLText(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool {
		return r < ' ' && r != '\t' && r != '\n' || r >= 0x7f && r < 0xa0 || r == 0xfffe || r == 0xffff
	})
}

// isLanguageTag is xsd:language: [a-zA-Z]{1,8}(-[a-zA-Z0-9]{1,8})*.
func isLanguageTag(s string) bool {
	for i, part := range strings.Split(s, "-") {
		if len(part) < 1 || len(part) > 8 {
			return false
		}
		for _, c := range []byte(part) {
			letter, digit := c|0x20 >= 'a' && c|0x20 <= 'z', c >= '0' && c <= '9'
			if !letter && (i == 0 || !digit) {
				return false
			}
		}
	}
	return true
}
