package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// mailSet changes how a registrar or a member of staff gets mail.
func (r *applier) mailSet(c *fsmpb.MailSet) (*fsmpb.Result, error) {
	to := registry.Recipient(c.GetRecipient())
	if err := r.requireRightToSetMail(c); err != nil {
		return nil, err
	}
	if !RecipientExists(&r.tx.ReadTx, to) {
		return nil, refuse(registry.CodeObjectDoesNotExist, "recipient", string(to), "there is no such registrar or person; staff are added with: cadastre person set")
	}
	settings := r.tx.MailSettings(to)
	if c.Address != nil {
		settings.Address = c.GetAddress()
	}
	if c.Language != nil {
		settings.Language = c.GetLanguage()
	}
	if c.Digest != nil {
		settings.WantsDigest = c.GetDigest()
	}
	r.tx.PutMailSettings(settings)
	return ok(), nil
}

// requireRightToSetMail lets all staff set their own mail, keepers that of other staff, and the
// policy role that of registrars. A registrar's manager has been admitted already.
func (r *applier) requireRightToSetMail(c *fsmpb.MailSet) error {
	to := registry.Recipient(c.GetRecipient())
	if r.actor.GetKind() != fsmpb.ActorKind_ACTOR_KIND_OPERATOR || to == registry.StaffRecipient(r.actor.GetId()) {
		return nil
	}
	from := fromOperator
	if kind, _ := to.Parts(); kind == registry.ToRegistrar {
		from |= forPolicy
	}
	return r.requireRole(&fsmpb.Command{Body: &fsmpb.Command_MailSet{MailSet: c}}, from)
}

func (k *checker) mailSet(c *fsmpb.MailSet) {
	k.recipient(c.GetRecipient())
	kind, _ := registry.Recipient(c.GetRecipient()).Parts()
	k.require(kind != registry.ToContact && kind != registry.ToRequest && kind != registry.ToAddress, "recipient", c.GetRecipient(), "a contact gets mail at its own address, which its registrar changes")
	k.require(c.Address != nil || c.Language != nil || c.Digest != nil, "address", "", "give an address, a language or the choice of a digest")
	k.require(!c.GetDigest() || kind == registry.ToRegistrar, "digest", "", "only registrars have poll messages")
	k.require(c.GetLanguage() == "" || registry.IsLanguage(c.GetLanguage()), "language", c.GetLanguage(), "want a language tag in lower case, such as en, de or pt-br")
	if c.GetAddress() != "" {
		_, err := registry.ParseMailAddress(c.GetAddress())
		k.require(err == nil, "address", c.GetAddress(), "want one e-mail address without a name, such as info@nic.example")
	}
}
