package core

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

const (
	// idnPartBytes is the size of each part of a table but the last. It keeps entries of the log small.
	idnPartBytes = 64 << 10
	// maxLoadedTables leaves room for several editions of each of ICANN's about 60 reference tables.
	maxLoadedTables = 256
)

// IDNTableParts splits a compiled IDN table into the commands that load it, in the order in which
// they must be sent.
func IDNTableParts(tag, compiled string) (parts []*fsmpb.IDNTableLoad) {
	data := []byte(compiled)
	sum := sha256.Sum256(data)
	for part := range slices.Chunk(data, idnPartBytes) {
		parts = append(parts, &fsmpb.IDNTableLoad{Tag: tag, Sha256: sum[:], TotalBytes: uint32(len(data)), Offset: uint32(len(parts) * idnPartBytes), Part: part})
	}
	return parts
}

func (k *Checker) idnTag(tag string) {
	k.Text("tag", tag)
	err := idn.CheckTag(tag)
	k.Require(err == nil, "tag", tag, "%v", err)
}

func (k *Checker) idnTableLoad(c *fsmpb.IDNTableLoad) {
	k.idnTag(c.GetTag())
	k.SHA256("sha256", c.GetSha256())
	total := c.GetTotalBytes()
	offset := c.GetOffset()
	k.Require(total <= idn.MaxRulesetBytes, "total_bytes", "", "a compiled table has at most %d bytes", idn.MaxRulesetBytes)
	k.Require(offset < total && len(c.GetPart()) == int(min(total-offset, idnPartBytes)),
		"part", "", "a part has %d bytes, or is the rest of the table", idnPartBytes)
}

func (k *Checker) idnTableRemove(c *fsmpb.IDNTableRemove) { k.idnTag(c.GetTag()) }

// CheckIDNTagFree refuses a tag that stands for another table than the one with the hash.
func CheckIDNTagFree(tx *store.ReadTx, tag string, sum []byte) error {
	if _, found := idn.Builtin(tag); found {
		return Refuse(registry.CodeObjectExists, "tag", tag, "a built-in table has this tag and keeps its meaning: choose another, such as --tag %s-2", tag)
	}
	t, found := tx.IDNTable(tag)
	switch {
	case found && t.IsComplete() && !bytes.Equal(t.SHA256, sum):
		return Refuse(registry.CodeObjectExists, "tag", tag, "another table was loaded with this tag and keeps its meaning: choose another, such as --tag %s-2", tag)
	case !found && len(tx.IDNTables()) >= maxLoadedTables:
		return Refuse(registry.CodeParameterPolicy, "tag", tag, "at most %d tables can be loaded: remove one with cadastre tld tables remove", maxLoadedTables)
	}
	return nil
}

// idnTableLoad stores one part of an IDN table. The first part replaces an incomplete table with
// the same tag. The last part is accepted only if the whole table is valid.
func (r *Context) idnTableLoad(c *fsmpb.IDNTableLoad) (*fsmpb.Result, error) {
	if err := CheckIDNTagFree(&r.tx.ReadTx, c.GetTag(), c.GetSha256()); err != nil {
		return nil, err
	}
	t, found := r.tx.IDNTable(c.GetTag())
	switch {
	case found && t.IsComplete():
		return OK(), nil
	case c.GetOffset() == 0:
		r.tx.DeleteIDNTable(c.GetTag())
		t = &registry.IDNTable{Tag: c.GetTag(), SHA256: c.GetSha256(), TotalBytes: c.GetTotalBytes()}
	case !found || t.LoadedBytes != c.GetOffset() || t.TotalBytes != c.GetTotalBytes() || !bytes.Equal(t.SHA256, c.GetSha256()):
		return nil, Refuse(registry.CodeConflict, "tag", c.GetTag(), "somebody else has loaded or removed a table of this tag meanwhile: load the file again")
	}
	t.LoadedBytes = t.LoadedBytes + uint32(len(c.GetPart()))
	t.LoadedAt = r.now
	if t.IsComplete() {
		table, err := VerifyIDNTable(t, r.tx.IDNTableData(t.Tag)+string(c.GetPart()))
		if err != nil {
			return nil, err
		}
		if table.HasUnkeyedVariants() && !r.Has(registry.LevelUnkeyedVariants) {
			return nil, Refuse(registry.CodeParameterPolicy, "tag", t.Tag,
				"the variants of this table need feature level %d: run cadastre cluster raise-level", registry.LevelUnkeyedVariants)
		}
		t.Name = table.Name
		t.Version = table.Version
	}
	r.tx.PutIDNTable(t, c.GetPart())
	return OK(), nil
}

// VerifyIDNTable reads a compiled table, and checks that it is the one that its record describes.
func VerifyIDNTable(t *registry.IDNTable, compiled string) (*idn.Table, error) {
	table, err := idn.ParseRuleset(compiled)
	if err != nil {
		return nil, Refuse(registry.CodeParameterPolicy, "tag", t.Tag, "%v", err)
	}
	if sum := sha256.Sum256([]byte(compiled)); !bytes.Equal(sum[:], t.SHA256) || table.Tag != t.Tag {
		return nil, Refuse(registry.CodeParameterPolicy, "tag", t.Tag, "the parts make up a table with another hash or tag")
	}
	return table, nil
}

func (r *Context) idnTableRemove(c *fsmpb.IDNTableRemove) (*fsmpb.Result, error) {
	t, found := r.tx.IDNTable(c.GetTag())
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "tag", c.GetTag(), "no table was loaded with this tag; see: cadastre tld tables list")
	}
	for _, tld := range r.tx.TLDs() {
		if slices.Contains(tld.Policy.IDNTables, t.Tag) {
			return nil, Refuse(registry.CodeAssociationForbids, "tag", c.GetTag(), "the policy of .%s names the table: take it out of idn_tables first", tld.Name)
		}
	}
	r.tx.DeleteIDNTable(t.Tag)
	return OK(), nil
}

// eventOfIDNTableLoad makes an event of the last part only.
func eventOfIDNTableLoad(command Command) (subject string, count int, isEvent bool) {
	c := command.GetIdnTableLoad()
	return c.GetTag(), 0, c.GetOffset()+uint32(len(c.GetPart())) == c.GetTotalBytes()
}

// versionOfPolicy also binds a proposed policy to the loaded tables that it names, since a tag can be
// used again after its table was removed.
func versionOfPolicy(tx *store.ReadTx, command Command) string {
	var sums []byte
	for _, tag := range command.GetTldPut().GetPolicy().GetIdnTables() {
		if t, found := tx.IDNTable(tag); found {
			sums = append(sums, t.SHA256...)
		}
	}
	return versionOfSubject(tx, command) + hex.EncodeToString(sums)
}
