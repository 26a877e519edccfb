package store

import "cadastre/registry"

// TaskVerification brings the domains of a contact in line with the contact's verification checks.
const TaskVerification TaskKind = 210

func contactCheckFields(f *fields, c *registry.ContactCheck) {
	text(f, 1, &c.Field)
	text(f, 2, &c.State)
	f.time(3, &c.At)
	text(f, 4, &c.By)
	text(f, 5, &c.Method)
	text(f, 6, &c.Reference)
	f.time(7, &c.RequestedAt)
}

func wrongValueFields(f *fields, w *registry.WrongValue) {
	text(f, 1, &w.Field)
	text(f, 2, &w.ROID)
	number(f, 3, &w.Version.Index)
	number(f, 4, &w.Version.InEntry)
}

// This number is also read without verificationDeadlineFields.
const fieldDeadlineIsHeld = 6

func verificationDeadlineFields(f *fields, v *registry.VerificationDeadline) {
	texts(f, 1, &v.Fields)
	f.time(2, &v.RequestedAt)
	f.time(3, &v.SetAt)
	f.time(4, &v.HoldAt)
	f.time(5, &v.DeleteAt)
	f.flag(fieldDeadlineIsHeld, &v.IsHeld)
	f.flag(7, &v.DeletionWaits)
	number(f, 8, &v.PutOffFor)
}

func policyVerificationFields(f *fields, p *registry.TLDPolicy) {
	f.flag(650, &p.VerifyOnCreate)
	texts(f, 651, &p.VerifyFields)
	number(f, 652, &p.VerifyHoldAfterDays)
	number(f, 653, &p.VerifyDeleteAfterDays)
}
