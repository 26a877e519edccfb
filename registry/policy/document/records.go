package document

import (
	"fmt"
	"net/netip"
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/registry/policy"
)

type ownRecord struct {
	Name string `toml:"name" json:"name" required:"yes" doc:"This is the name of the record, with or without the TLD at its end. Write @ for the TLD itself. The label next to the TLD must be reserved or begin with an underscore."`
	Type string `toml:"type" json:"type" required:"yes" range:"A, AAAA, MX, SRV, TXT" doc:"This is the type of the record. The apex of a top-level domain takes only TXT."`
	Data string `toml:"data" json:"data" required:"yes" doc:"This is the content of the record, as in a zone file. Host names are written in full, and text needs no quotes."`
}

func ownRecords(records []registry.OwnRecord) []ownRecord {
	documents := []ownRecord{}
	for _, r := range records {
		documents = append(documents, ownRecord{Name: string(r.Name), Type: string(r.Type), Data: r.Data})
	}
	return documents
}

func parseOwnRecords(key string, input []ownRecord, tld registry.DomainName) ([]registry.OwnRecord, error) {
	var records []registry.OwnRecord
	for _, r := range input {
		name, err := parseRecordName(r.Name, tld)
		if err != nil {
			return nil, &KeyError{Key: key + ".name", Err: err}
		}
		of := registry.RecordType(unicode15.Upper(r.Type))
		text := r.Data
		if of == registry.RecordTXT {
			text = unquoted(text)
		}
		data, err := policy.ParseRecordData(of, text)
		if err != nil {
			return nil, &KeyError{Key: key, Err: fmt.Errorf("the record at %s: %w", name, err)}
		}
		records = append(records, registry.OwnRecord{Name: name, Type: of, Data: data.String()})
	}
	return records, nil
}

// parseRecordName returns the absolute name of a record. A name that ends with a dot or with the
// TLD is absolute already.
func parseRecordName(text string, tld registry.DomainName) (registry.DomainName, error) {
	if text == "@" {
		return tld, nil
	}
	name, err := registry.ParseOwnerName(text)
	if err != nil || name == tld || name.IsBelow(tld) || strings.HasSuffix(text, ".") {
		return name, err
	}
	return registry.ParseOwnerName(text + "." + string(tld))
}

// unquoted removes the quotes of a zone file from one plain string.
func unquoted(text string) string {
	if len(text) > 2 && text[0] == '"' && strings.IndexAny(text[1:], `"\`) == len(text)-2 && strings.HasSuffix(text, `"`) {
		return text[1 : len(text)-1]
	}
	return text
}

func addressTexts(addresses []netip.Addr) []string {
	texts := []string{}
	for _, addr := range addresses {
		texts = append(texts, addr.String())
	}
	return texts
}

func parseAddresses(key string, texts []string) ([]netip.Addr, error) {
	var addresses []netip.Addr
	for _, text := range texts {
		addr, err := netip.ParseAddr(text)
		if err != nil || addr.Zone() != "" {
			return nil, &KeyError{Key: key, Err: fmt.Errorf("%q is not an IP address", text)}
		}
		addresses = append(addresses, addr.Unmap())
	}
	return addresses, nil
}
