package portal

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"cadastre/query/contactcopy"
	"cadastre/query/mailbox"
	"cadastre/registry"
)

// showCopy shows a customer's downloads as people read them: the details over time, the names, and the mail.
func showCopy(v *visit) (*page, error) {
	if err := v.allow(limitCopies); err != nil {
		return nil, err
	}
	var details, mail []datedItem
	var uses []item
	files := section{Text: v.texts("data.about")}
	err := v.viewCustomer(func(m mailbox.View, who *mailbox.Customer) error {
		for _, c := range who.Contacts {
			if err := v.ctx.Err(); err != nil {
				return err
			}
			own := m.Copy(c)
			details = append(details, v.formerDetails(own)...)
			for _, u := range own.Uses {
				uses = append(uses, v.listedUse(u))
			}
			for _, m := range own.Mail {
				if m.State == string(registry.NoticeSent) {
					about := strings.TrimSpace(v.mailText(m.Kind) + " " + m.Subject)
					if m.Kind == registry.NoticeLogin { // its subject is a contact's id
						about = v.mailText(m.Kind)
					}
					mail = append(mail, datedItem{m.At, item{Title: v.locale().Time(m.At), Lines: []string{about}}})
				}
			}
			text := v.text("data.download")
			if len(who.Contacts) > 1 {
				text += ": " + cmp.Or(cmp.Or(v.namesUsing(m, c)...), v.date(c.CreatedAt))
			}
			files.Links = append(files.Links, link{Text: text, URL: pathTo("data", string(c.ID), "download")})
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	sections := slices.DeleteFunc([]section{
		{Title: v.text("data.versions"), Items: newestFirst(details)}, {Title: v.text("data.names"), Items: uses},
		{Title: v.text("data.mail"), Items: newestFirst(mail)},
	}, func(s section) bool { return s.Items == nil })
	return v.dataPage("data.copy", append(sections, files)...)
}

type datedItem struct {
	at time.Time
	item
}

// newestFirst sorts the items, and shows equal ones once.
func newestFirst(dated []datedItem) (items []item) {
	slices.SortStableFunc(dated, func(a, b datedItem) int { return b.at.Compare(a.at) })
	for _, d := range dated {
		items = append(items, d.item)
	}
	return slices.CompactFunc(items, func(a, b item) bool { return a.Title == b.Title && slices.Equal(a.Lines, b.Lines) })
}

// formerDetails returns an item for each version that changed what the site shows of a contact.
func (v *visit) formerDetails(own *contactcopy.Own) (all []datedItem) {
	var before []string
	for i, version := range own.Versions {
		c := own.ContactAt(i)
		if c == nil {
			continue
		}
		var lines []string
		for _, f := range v.contactFacts(c) {
			lines = append(lines, strings.Join(f.Values, ", "))
		}
		if !slices.Equal(lines, before) {
			all = append(all, datedItem{version.At, item{Title: v.text("data.since", "date", v.date(version.At)), Lines: lines}})
		}
		before = lines
	}
	return all
}

func (v *visit) listedUse(u contactcopy.Use) item {
	listed := item{Title: u.Name}
	for _, role := range u.Roles {
		if role == "registrant" {
			listed.Lines = append(listed.Lines, v.text("role.registrant"))
		} else if slices.Contains([]registry.ContactRole{registry.RoleAdmin, registry.RoleTech, registry.RoleBilling}, registry.ContactRole(role)) {
			listed.Lines = append(listed.Lines, v.roleText(registry.ContactRole(role)))
		}
	}
	if !u.Until.IsZero() {
		listed.Lines = append(listed.Lines, v.text("data.until", "date", v.date(u.Until)))
	}
	return listed
}

// mailText says what a kind of mail is about.
func (v *visit) mailText(kind string) string {
	if key := "mail." + kind; v.server.catalogue.Has(key) {
		return v.text(key)
	}
	return v.text("mail.other")
}
