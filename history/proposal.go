package history

import (
	"path"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// Proposed returns what somebody proposed: the name of the command or call, and what it says without secrets. That is nil where
// this program does not know it.
func Proposed(p *registry.Proposal) (verb string, says proto.Message) {
	if p.Method != "" {
		return strings.ToLower(path.Base(p.Method)), proposedCall(p)
	}
	command := &fsmpb.Command{}
	if err := proto.Unmarshal(p.Command, command); err != nil || command.GetBody() == nil {
		return "unknown", nil
	}
	message := command.ProtoReflect()
	return fsm.Verb(command), withoutSecrets(message.Get(message.WhichOneof(message.Descriptor().Oneofs().ByName("body"))).Message())
}

func proposedCall(p *registry.Proposal) proto.Message {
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
	return withoutSecrets(request)
}

// withoutSecrets clears what nobody is to read.
func withoutSecrets(message protoreflect.Message) proto.Message {
	message.Range(func(field protoreflect.FieldDescriptor, _ protoreflect.Value) bool {
		if name := string(field.Name()); strings.Contains(name, "password") || strings.Contains(name, "auth_info") || strings.Contains(name, "key") && field.Kind() == protoreflect.BytesKind {
			message.Clear(field)
		}
		return true
	})
	return message.Interface()
}
