package epp

import (
	"context"

	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// launchApplicationCreate applies for a name.
func (c *call) launchApplicationCreate(ctx context.Context, domain *fsmpb.DomainCreate, signed registry.MarkContent) (*commandResult, error) {
	given := c.extensions.launchCreate
	command := &fsmpb.LaunchApplicationCreate{Domain: domain, MarkName: signed.Name, Mark: signed.Document}
	for i := range given.Codes {
		code := &given.Codes[i]
		command.Codes = append(command.Codes, &fsmpb.LaunchCode{Code: code.Code, ValidatorId: code.ValidatorID, Mark: code.Mark})
	}
	var err error
	if command.ApplicationRoid, err = newROID("A"); err != nil {
		return nil, err
	}
	result, err := c.carryOut(ctx, &fsmpb.Command{Body: &fsmpb.Command_LaunchApplicationCreate{LaunchApplicationCreate: command}})
	if err != nil {
		return nil, err
	}
	a := c.done(result, eppxml.AppendDomainCreData(nil, &eppxml.DomainCreData{Name: domain.GetName(), CrDate: fromMillis(result.GetCreatedAtMs())}))
	a.extensions = append(a.extensions, extensionData{uri: eppxml.NSLaunch, xml: eppxml.AppendLaunchCreData(nil, &eppxml.LaunchID{
		Phase: given.Phase, ApplicationID: result.GetApplicationId(),
	})})
	return c.withFees(a, "creData", charged(feeRegistration, result), result), nil
}

// launchApplicationInfo shows an application to its applicant and to whoever gives the right
// authorisation information (RFC 8334 section 3.2).
func (c *call) launchApplicationInfo(ctx context.Context, q *eppxml.DomainInfo) (*commandResult, error) {
	name, err := canonicalName("name", q.Name)
	if err != nil {
		return nil, err
	}
	asked := c.extensions.launchInfo
	if len(*asked.ApplicationID) > maxShownOctets {
		return nil, refuse(registry.CodeObjectDoesNotExist, "applicationID", "", "no application has an identifier of more than %d bytes", maxShownOctets)
	}
	a := ok(nil)
	err = c.view(ctx, func(tx *store.ReadTx) error {
		application, found := tx.Application(*asked.ApplicationID)
		if !found || string(application.Domain.Name) != name {
			return refuse(registry.CodeObjectDoesNotExist, "applicationID", *asked.ApplicationID, "there is no such application for the name")
		}
		domain := &application.Domain
		isApplicant := domain.Sponsor == c.registrar
		if q.AuthInfo != nil {
			target := &authTarget{object: registry.ROID(application.ID), sponsor: domain.Sponsor, stored: domain.AuthInfo}
			if err := c.checkAuthInfo(tx, q.AuthInfo, target); err != nil {
				return err
			}
		} else if !isApplicant {
			return refuse(registry.CodeAuthorization, "applicationID", *asked.ApplicationID, "the application belongs to another registrar")
		}
		if application.Phase != registry.Phase(asked.Phase) {
			return refuse(registry.CodeParameterPolicy, "phase", asked.Phase.Type, "the application is of the phase %s", application.Phase)
		}
		info := publicDomainInfo(tx, domain, eppxml.HostsDelegated)
		addFullDomainInfo(info, domain)
		a.data = eppxml.AppendDomainInfData(nil, info)
		a.extensions = append(shownSecurity(domain), shownApplication(tx, application, asked.IncludeMark))
		if tld, found := tx.TLD(domain.TLD); found {
			a.extensions = append(a.extensions, c.shownTTLs(tld, registry.KindDomain, domain.TTLs)...)
		}
		return nil
	})
	return a, err
}

func shownApplication(tx *store.ReadTx, application *registry.Application, includeMark bool) extensionData {
	data := &eppxml.LaunchInfData{
		Phase: eppxml.LaunchPhase(application.Phase), ApplicationID: application.ID,
		Status: application.Status.String(), StatusName: application.StatusName,
	}
	if signed, found := tx.MarkContent(application.ID); found && includeMark {
		data.Marks = append(data.Marks, signed.Document)
	}
	for i := range application.Codes {
		if mark := application.Codes[i].Mark; includeMark && len(mark) > 0 {
			data.Marks = append(data.Marks, mark)
		}
	}
	return extensionData{uri: eppxml.NSLaunch, xml: eppxml.AppendLaunchInfData(nil, data)}
}

// launchApplicationUpdate changes an application (RFC 8334 section 3.4).
func (c *call) launchApplicationUpdate(ctx context.Context, q *eppxml.DomainUpdate) (*commandResult, error) {
	change, err := c.domainUpdateCommand(q)
	if err != nil {
		return nil, err
	}
	meant := c.extensions.launchUpdate
	return c.updated(ctx, &fsmpb.Command{Body: &fsmpb.Command_LaunchApplicationUpdate{LaunchApplicationUpdate: &fsmpb.LaunchApplicationUpdate{
		ApplicationId: meant.ApplicationID, LaunchPhase: phaseName(meant.Phase), Change: change,
	}}})
}

// launchApplicationDelete withdraws an application (RFC 8334 section 3.5).
func (c *call) launchApplicationDelete(ctx context.Context, q *eppxml.DomainDelete) (*commandResult, error) {
	name, err := canonicalName("name", q.Name)
	if err != nil {
		return nil, err
	}
	meant := c.extensions.launchDelete
	result, err := c.carryOut(ctx, &fsmpb.Command{Body: &fsmpb.Command_LaunchApplicationDelete{LaunchApplicationDelete: &fsmpb.LaunchApplicationDelete{
		ApplicationId: meant.ApplicationID, LaunchPhase: phaseName(meant.Phase), Name: name,
	}}})
	if err != nil {
		return nil, err
	}
	return c.withFees(c.done(result, nil), "delData", charged(feeRefund, result), result), nil
}
