package epp

import (
	"slices"
	"strings"
	"testing"

	"cadastre/epp/eppxml"
)

// responseRoots are the elements that schemas declare for answers of what the server offers.
func responseRoots(schemas *schemaSet) []schemaName {
	roots := []schemaName{
		{eppxml.NSEPP, "epp"}, {eppxml.NSIDN, "data"}, {eppxml.NSAddlEmail, "addlEmail"}, {eppxml.NSAllocationToken, "allocationToken"},
	}
	offered := slices.Concat(objectURIs, extensionURIs())
	for name := range schemas.elements {
		part := name == schemaName{eppxml.NSKeyRelay, "keyRelayData"} // of an answer, and of a command
		if slices.Contains(offered, name.ns) && strings.HasSuffix(name.local, "Data") && !part {
			roots = append(roots, name)
		}
	}
	return roots
}

// wantEveryResponse demands that the frames, which are valid, hold every element that schemas
// declare for answers, but for those that the server never sends.
func (f *frameCollector) wantEveryResponse(t *testing.T) {
	schemas := readSchemas(t)
	m := &maker{t: t, schemas: schemas, never: []schemaName{{eppxml.NSEPP, "hello"}, {eppxml.NSEPP, "command"}, {eppxml.NSEPP, "extension"}}}
	seen := map[string]bool{}
	roots := responseRoots(schemas)
	for _, frame := range f.list {
		root, err := eppxml.ParseElement(frame)
		if err != nil {
			t.Fatal(err)
		}
		notePaths(&root, roots, "", "", seen)
	}
	unsent := neverSent()
	for _, root := range roots {
		for _, path := range m.declaredPaths(root, schemas.elements[root], root.ns+" ") {
			if strings.Contains(path, "@") {
				continue
			}
			reason := reasonFor(unsent, path)
			switch {
			case !seen[path] && reason == "":
				t.Errorf("no frame has %s", path)
			case seen[path] && reason != "":
				t.Errorf("%s is sent after all, and said not to be: %s", path, reason)
			}
		}
	}
}

// notePaths notes the paths of elements below the roots.
func notePaths(e *eppxml.Element, roots []schemaName, around, path string, seen map[string]bool) {
	if e.NS != around && slices.Contains(roots, schemaName{e.NS, e.Name}) {
		path = e.NS + " "
	}
	path += "/" + e.Name
	seen[path] = true
	for i := range e.Children {
		notePaths(&e.Children[i], roots, e.NS, path, seen)
	}
}

func reasonFor(unsent map[string]string, path string) string {
	for prefix, reason := range unsent {
		if path == prefix || strings.HasPrefix(path, prefix+"/") {
			return reason
		}
	}
	return ""
}

// neverSent are elements that the schemas have and the server does not send, and why. They stand for what is below them too.
func neverSent() map[string]string {
	unsent := map[string]string{
		eppxml.NSEPP + " /epp/response/result/value": "extValue names the element and the reason",
		eppxml.NSEPP + " /epp/greeting/dcp/expiry":   "the collection policy does not end",
		eppxml.NSContact + " /panData":               "no command on a contact is left pending",
		eppxml.NSHost + " /panData":                  "no command on a host is left pending",
		eppxml.NSOrg + " /panData":                   "no command on an organisation is left pending",
		eppxml.NSContact + " /infData/authInfo":      "the registry keeps only a hash",
		eppxml.NSDomain + " /infData/authInfo":       "the registry keeps only a hash",
		eppxml.NSKeyRelay + " /infData/authInfo/ext": "authorisation information is a password",
		eppxml.NSLaunch + " /chkData/cd/claimKey":    "no list of claims is loaded",
		eppxml.NSFee + " /delData/period":            "a deletion is for no period",
		eppxml.NSFee + " /delData/fee":               "a deletion costs nothing",
		eppxml.NSFee + " /updData/period":            "a restore is for no period",
	}
	for _, kind := range []string{"chkData/cd/command", "creData", "renData", "updData"} {
		unsent[eppxml.NSFee+" /"+kind+"/credit"] = "only a deletion and a cancelled transfer give something back"
	}
	for _, other := range []string{"access/none", "access/null", "access/other", "access/personal", "access/personalAndOther", "statement/purpose/contact", "statement/purpose/other",
		"statement/recipient/other", "statement/recipient/ours/recDesc", "statement/recipient/same", "statement/recipient/unrelated",
		"statement/retention/business", "statement/retention/legal", "statement/retention/none"} {
		unsent[eppxml.NSEPP+" /epp/greeting/dcp/"+other] = "the collection policy says something else"
	}
	return unsent
}
