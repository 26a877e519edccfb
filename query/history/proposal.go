package history

import (
	"path"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// Proposed returns what somebody proposed: the name of the command or call, and its body without
// secrets. body is nil if this program does not know the command or call.
func Proposed(p *registry.Proposal) (verb string, body proto.Message) {
	verb, message := proposedMessage(p)
	if message == nil {
		return verb, nil
	}
	for _, field := range secretFields(message) {
		message.Clear(field)
	}
	return verb, message.Interface()
}

// ProposedSecrets returns the names of the fields that Proposed leaves out because they set a
// secret. Whoever decides has to see that one is set.
func ProposedSecrets(p *registry.Proposal) (names []string) {
	if _, message := proposedMessage(p); message != nil {
		for _, field := range secretFields(message) {
			names = append(names, string(field.Name()))
		}
	}
	return names
}

func proposedMessage(p *registry.Proposal) (verb string, body protoreflect.Message) {
	if p.Method != "" {
		return strings.ToLower(path.Base(p.Method)), proposedCall(p)
	}
	command := &fsmpb.Command{}
	if err := proto.Unmarshal(p.Command, command); err != nil || command.GetBody() == nil {
		return "unknown", nil
	}
	message := command.ProtoReflect()
	return core.Verb(command), message.Get(message.WhichOneof(message.Descriptor().Oneofs().ByName("body"))).Message()
}

func proposedCall(p *registry.Proposal) protoreflect.Message {
	found, err := protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName(strings.ReplaceAll(strings.TrimPrefix(p.Method, "/"), "/", ".")))
	method, isMethod := found.(protoreflect.MethodDescriptor)
	if err != nil || !isMethod {
		return nil
	}
	input, err := protoregistry.GlobalTypes.FindMessageByName(method.Input().FullName())
	if err != nil {
		return nil
	}
	request := input.New()
	if proto.Unmarshal(p.Command, request.Interface()) != nil {
		return nil
	}
	return request
}

// secretFields returns the fields that are set and that nobody may read. A field with an empty
// message removes a secret, and so does not count.
func secretFields(message protoreflect.Message) (secret []protoreflect.FieldDescriptor) {
	for i, fields := 0, message.Descriptor().Fields(); i < fields.Len(); i++ {
		field := fields.Get(i)
		name := string(fields.Get(i).Name())
		isSecret := strings.Contains(name, "password") || strings.HasPrefix(name, "auth_") ||
			(strings.Contains(name, "key") && field.Kind() == protoreflect.BytesKind)
		if !isSecret || !message.Has(field) {
			continue
		}
		if value, isMessage := message.Get(field).Interface().(protoreflect.Message); !isMessage || proto.Size(value.Interface()) > 0 {
			secret = append(secret, field)
		}
	}
	return secret
}

// WhyEnded says in a few words why a proposal failed or is void, and is "" for other states.
func WhyEnded(state registry.ProposalState, code registry.Code) string {
	switch {
	case state == registry.ProposalFailed:
		return code.String()
	case state != registry.ProposalVoid:
		return ""
	case code == registry.CodeAuthentication:
		return "a certificate of its author was revoked"
	case code == registry.CodeAuthorization:
		return "its author lost the right to it"
	default:
		return "what it was about has changed or is gone"
	}
}
