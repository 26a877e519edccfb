package typed

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/zone"
)

// Signers returns DS or DNSKEY records as zone.ParseDS and zone.ParseKeys read them, from the ways
// in which providers show them: with labels, with commas, a value on each line, and the digest's
// type by its name. A provider may show both kinds of record, and wantsKeys chooses. Any other text
// is returned as it is, for those parsers to read or refuse.
func Signers(text string, wantsKeys bool) string {
	text = Text(text)
	records := cmp.Or(labelledRecords(text, wantsKeys), unlabelledRecords(text))
	if isRecords(text) || records == "" {
		return text
	}
	return records
}

// DS reads the DS records of a domain, as zone.ParseDS does, from what Signers takes.
func DS(domain registry.DomainName, texts ...string) ([]registry.DelegationSigner, error) {
	var records []string
	for _, text := range texts {
		records = append(records, Signers(text, false))
	}
	return zone.ParseDS(domain, records...)
}

// CheckSigners refuses a text in which Signers finds neither kind of record.
func CheckSigners(text string) error {
	if isRecords(Signers(text, false)) || isRecords(Signers(text, true)) {
		return nil
	}
	_, err := DS("", text)
	if refused, isRefused := errors.AsType[*registry.Error](err); isRefused {
		text = refused.Value
	}
	return unreadable(text, "is no DS record. One has a key tag, an algorithm, a digest type and a digest, such as 12345 13 2 49FD46E6…")
}

// isRecords reports whether the text is written as a zone file has records, of whatever domain.
func isRecords(text string) bool {
	_, notDS := zone.ParseDS("", text)
	_, notKeys := zone.ParseKeys("", text)
	return !errors.Is(notDS, registry.CodeParameterSyntax) || !errors.Is(notKeys, registry.CodeParameterSyntax)
}

var (
	recordLabel = regexp.MustCompile(`(?im)(?:^|[\s,;|])(?:/\s+)?"?(key[ _-]?(?:tag|id)|digest[ _-]?(?:type|algorithm)|algorithm|digest|flags|protocol|` +
		`public[ _-]?key|ds[ _-]?record)"?(?:\s*[:=]|[ \t]|\r?\n)`)
	digestName    = regexp.MustCompile(`(?i)(^|\s)SHA-?(1|256|384)(\s|$)`)
	leadingNumber = regexp.MustCompile(`^(\d+)(?:$|\s*[(:]|\s+[^\d\s])|\((\d+)\)$`)
)

// digestTypes are the numbers of the SHA functions in DS records.
var digestTypes = map[string]string{"1": "1", "256": "2", "384": "4"}

func withDigestNumber(text string) string {
	return digestName.ReplaceAllStringFunc(text, func(name string) string {
		parts := digestName.FindStringSubmatch(name)
		return parts[1] + digestTypes[parts[2]] + parts[3]
	})
}

// unlabelledRecords puts values that have a line each on one line, four to a record.
func unlabelledRecords(text string) string {
	const valuesInRecord = 4
	var lines []string
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(withDigestNumber(strings.ReplaceAll(line, ",", " "))); line != "" {
			lines = append(lines, line)
		}
	}
	if len(lines) != len(strings.Fields(strings.Join(lines, " "))) {
		return strings.Join(lines, "\n")
	}
	var records []string
	for values := range slices.Chunk(lines, valuesInRecord) {
		records = append(records, strings.Join(values, " "))
	}
	return strings.Join(records, "\n")
}

// labelledRecords returns "" if the text has no labels, or lacks a value. A label that comes again
// begins the next record.
func labelledRecords(text string, wantsKeys bool) string {
	labels := recordLabel.FindAllStringSubmatchIndex(text, -1)
	if labels == nil {
		return ""
	}
	var lines []string
	if before := text[:labels[0][0]]; len(strings.Fields(before)) > 3 && strings.ContainsAny(before, "0123456789") { // more than a heading
		lines = append(lines, before)
	}
	records := []map[string]string{{}}
	for i, at := range labels {
		end := len(text)
		if i+1 < len(labels) {
			end = labels[i+1][0]
		}
		label := strings.NewReplacer(" ", "", "_", "", "-", "").Replace(strings.ToLower(text[at[2]:at[3]]))
		if _, isRepeated := records[len(records)-1][label]; isRepeated {
			records = append(records, map[string]string{})
		}
		records[len(records)-1][label] = strings.Trim(strings.TrimSuffix(strings.Join(strings.Fields(text[at[1]:end]), " "), " /"), ` ,;|"`)
	}
	for _, r := range records {
		values := []string{
			numberIn(cmp.Or(r["keytag"], r["keyid"])), numberIn(r["algorithm"]), numberIn(withDigestNumber(cmp.Or(r["digesttype"], r["digestalgorithm"]))), r["digest"],
		}
		if wantsKeys {
			values = []string{numberIn(r["flags"]), numberIn(cmp.Or(r["protocol"], "3")), numberIn(r["algorithm"]), r["publickey"]}
		}
		whole := r["dsrecord"]
		hasWhole := !wantsKeys && len(strings.Fields(whole)) >= len(values)
		if hasWhole { // it may name another domain, which the parser notices
			lines = append(lines, whole)
		}
		if !slices.Contains(values, "") {
			lines = append(lines, strings.Join(values, " "))
		} else if !hasWhole {
			return ""
		}
	}
	return strings.Join(lines, "\n")
}

// numberIn returns the number of a value such as "13 - ECDSA" or "SHA-256 (2)". A mnemonic stays.
func numberIn(value string) string {
	if parts := leadingNumber.FindStringSubmatch(value); parts != nil {
		return parts[1] + parts[2]
	}
	if strings.Contains(value, " ") {
		return ""
	}
	return value
}
