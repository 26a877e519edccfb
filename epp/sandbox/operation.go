package sandbox

import (
	"cadastre/epp/eppxml"
	"cadastre/registry"
)

// passedOperation returns the operation of the registrars' technical test that the frame performs,
// if the response says that it succeeded. Otherwise it returns "".
func passedOperation(frame, response []byte) registry.TestOperation {
	var decoder eppxml.Decoder
	request, err := decoder.Decode(frame)
	if err != nil || request.Hello {
		return ""
	}
	if answer, err := eppxml.ParseResponse(response); err != nil || !answer.OK() {
		return ""
	}
	return operationOf(request.Command.Body)
}

func operationOf(body eppxml.Body) registry.TestOperation {
	switch b := body.(type) {
	case *eppxml.Login:
		return registry.TestLogin
	case *eppxml.ContactCreate:
		return registry.TestContactCreate
	case *eppxml.ContactUpdate:
		return registry.TestContactUpdate
	case *eppxml.HostCreate:
		return registry.TestHostCreate
	case *eppxml.DomainCheck:
		return registry.TestDomainCheck
	case *eppxml.DomainCreate:
		return registry.TestDomainCreate
	case *eppxml.DomainInfo:
		return registry.TestDomainInfo
	case *eppxml.DomainUpdate:
		return registry.TestDomainUpdate
	case *eppxml.DomainRenew:
		return registry.TestDomainRenew
	case *eppxml.DomainDelete:
		return registry.TestDomainDelete
	case *eppxml.DomainTransfer:
		if b.Op == eppxml.TransferRequest {
			return registry.TestDomainTransfer
		}
	case *eppxml.Poll:
		if b.Op == eppxml.PollAck {
			return registry.TestPollAck
		}
	}
	return ""
}
