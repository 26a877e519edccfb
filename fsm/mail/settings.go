package mail

import (
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// mailSet changes how a registrar or a member of staff gets mail.
func mailSet(ctx *core.Context, c *fsmpb.MailSet) (*fsmpb.Result, error) {
	to := registry.Recipient(c.GetRecipient())
	if err := requireRightToSetMail(ctx, c); err != nil {
		return nil, err
	}
	if !RecipientExists(ctx.Read(), to) {
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "recipient", string(to),
			"there is no such registrar or person; staff are added with: cadastre person set")
	}
	settings := ctx.Tx().MailSettings(to)
	if c.Address != nil {
		settings.Address = c.GetAddress()
	}
	if c.Language != nil {
		settings.Language = c.GetLanguage()
	}
	if c.Digest != nil {
		settings.WantsDigest = c.GetDigest()
	}
	ctx.Tx().PutMailSettings(settings)
	return core.OK(), nil
}

// requireRightToSetMail checks who may change mail settings. All staff may change their own,
// keepers may change those of other staff, and the policy role may change those of registrars. A
// registrar's manager has been authorised before this point.
func requireRightToSetMail(ctx *core.Context, c *fsmpb.MailSet) error {
	to := registry.Recipient(c.GetRecipient())
	if ctx.Actor().GetKind() != fsmpb.ActorKind_ACTOR_KIND_OPERATOR || to == registry.StaffRecipient(ctx.Actor().GetId()) {
		return nil
	}
	from := core.FromOperator
	if kind, _ := to.Parts(); kind == registry.ToRegistrar {
		from |= core.ForPolicy
	}
	return ctx.RequireRole(ctx.Rules().Lookup(&fsmpb.Command{Body: &fsmpb.Command_MailSet{MailSet: c}}), from)
}

func checkMailSet(k *core.Checker, c *fsmpb.MailSet) {
	checkRecipient(k, c.GetRecipient())
	kind, _ := registry.Recipient(c.GetRecipient()).Parts()
	k.Require(kind != registry.ToContact && kind != registry.ToRequest && kind != registry.ToAddress,
		"recipient", c.GetRecipient(), "a contact gets mail at its own address, which its registrar changes")
	k.Require(c.Address != nil || c.Language != nil || c.Digest != nil, "address", "", "give an address, a language or the choice of a digest")
	k.Require(!c.GetDigest() || kind == registry.ToRegistrar, "digest", "", "only registrars have poll messages")
	k.Require(c.GetLanguage() == "" || registry.IsLanguage(c.GetLanguage()), "language",
		c.GetLanguage(), "want a language tag in lower case, such as en, de or pt-br")
	if c.GetAddress() != "" {
		_, err := registry.ParseMailAddress(c.GetAddress())
		k.Require(err == nil, "address", c.GetAddress(), "want one e-mail address without a name, such as info@nic.example")
	}
}
