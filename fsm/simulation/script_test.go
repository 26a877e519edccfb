package simulation_test

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// script is what happened in one world.
type script []*step

// replay plays the script in a new world until a breach of that kind occurs, and returns it; nil if
// it does not. The whole state is checked at the end, and after every command if the world says so.
func (s script) replay(like breach, prepare func(*world)) *breach {
	w := newWorld()
	defer w.close()
	if prepare != nil {
		prepare(w)
	}
	w.survive(func() {
		for _, one := range s {
			w.prepare(one)
			if w.play(one); w.books.find(like) != nil {
				return
			}
		}
		if like.isOfWholeState() {
			w.checkEverything()
		}
	})
	return w.books.find(like)
}

// shrink leaves out as many steps as it can without losing the breach, in ever smaller pieces, and
// then makes the policies plainer.
func (s script) shrink(like breach) script {
	left := flagOf[int]("shrink")
	try := func(shorter script) bool {
		if left -= len(shorter); left < 0 {
			return false
		}
		b := shorter.replay(like, nil)
		if b != nil {
			s = shorter.until(b.step)
		}
		return b != nil
	}
	s = s.until(like.step)
	if b := s.replay(like, func(w *world) { w.checksAlways = like.isOfWholeState() }); b != nil {
		s = s.until(b.step)
	}
	try(s.withoutRefused())
	for _, isLeftOut := range guesses(like) {
		if shorter := s.without(isLeftOut); len(shorter) < len(s) {
			try(shorter)
		}
	}
	for isShorter := true; isShorter; {
		before := len(s)
		for size := max(1, len(s)/2); size > 0; size /= 2 {
			for end := len(s); end > 1; end = min(end-size, len(s)) { // the first step makes the cluster
				try(slices.Concat(s[:max(1, end-size)], s[end:]))
			}
		}
		isShorter = len(s) < before
	}
	for i := 0; i < len(s); i++ {
		put := s[i].command.GetTldPut()
		for _, field := range unusualSettings(put) {
			if i < len(s) {
				try(s.withPlainSetting(i, field))
			}
		}
	}
	return s
}

// guesses returns kinds of steps that may have no part in the breach: those about other names, and
// those of each feature. Leaving them out at once saves most of the long replays.
func guesses(like breach) []func(*step) bool {
	kinds := []func(*step) bool{func(s *step) bool {
		if s.command == nil {
			return false
		}
		subject := subjectOf(s.command, core.Verb(s.command))
		return subject.kind == registry.KindDomain && !strings.Contains(like.text, subject.key)
	}}
	verbs := map[string][]string{}
	for _, row := range generators() {
		kind := cmp.Or(row.feature, row.verb)
		verbs[kind] = append(verbs[kind], row.verb)
	}
	for _, kind := range slices.Sorted(maps.Keys(verbs)) {
		kinds = append(kinds, func(s *step) bool { return slices.Contains(verbs[kind], core.Verb(s.command)) })
	}
	return kinds
}

// without returns the script without these steps, but with its first and its last one.
func (s script) without(isLeftOut func(*step) bool) script {
	last := len(s) - 1
	if last == 0 {
		return s
	}
	return slices.Concat(s[:1], slices.DeleteFunc(slices.Clone(s[1:last]), isLeftOut), s[last:])
}

func (s script) until(number int) script {
	return slices.DeleteFunc(slices.Clone(s), func(one *step) bool { return one.number > number })
}

// withoutRefused leaves out the commands that were refused, which change nothing.
func (s script) withoutRefused() (kept script) {
	w := newWorld()
	defer w.close()
	w.survive(func() {
		for i, one := range s {
			w.prepare(one)
			kept = append(kept, one)
			if result := w.play(one); result != nil && !succeeded(result) && i < len(s)-1 {
				kept = kept[:len(kept)-1]
			}
		}
	})
	return kept
}

func plainMessage(put *fsmpb.TLDPut) protoreflect.Message {
	return core.PolicyToProto(plainPolicy(registry.DomainName(put.GetName()))).ProtoReflect()
}

// unusualSettings returns those that differ from the plain policy, none of nil.
func unusualSettings(put *fsmpb.TLDPut) (fields []protoreflect.FieldDescriptor) {
	if put == nil {
		return nil
	}
	policy, plain := put.GetPolicy().ProtoReflect(), plainMessage(put)
	all := policy.Descriptor().Fields()
	for i := range all.Len() {
		if field := all.Get(i); !policy.Get(field).Equal(plain.Get(field)) {
			fields = append(fields, field)
		}
	}
	return fields
}

// withPlainSetting returns the script with the plain value for one setting in the step at that
// place.
func (s script) withPlainSetting(at int, field protoreflect.FieldDescriptor) script {
	changed := *s[at]
	changed.command = proto.CloneOf(changed.command)
	put := changed.command.GetTldPut()
	policy, plain := put.GetPolicy().ProtoReflect(), plainMessage(put)
	if policy.Clear(field); plain.Has(field) {
		policy.Set(field, plain.Get(field))
	}
	return slices.Concat(s[:at], script{&changed}, s[at+1:])
}

// tell plays the script and returns a line for each command that did something, and the breach.
func (s script) tell(like breach) string {
	var out strings.Builder
	b := s.replay(like, func(w *world) {
		w.watch = func(e *event) {
			isRoutine := e.verb == "tick" || e.verb == "clock_set" || e.verb == "zone_publish"
			if (!isRoutine || len(e.objects) > 0) && succeeded(e.result) {
				fmt.Fprintf(&out, "%s  %s%s\n", w.now.Format("2006-01-02 15:04"), describe(e.command, e.result), describeEffects(e))
			}
		}
	})
	if b == nil {
		return out.String() + "The breach does not occur again.\n"
	}
	return fmt.Sprintf("%sBroken: %v\n", out.String(), b)
}

func describe(c *fsmpb.Command, result *fsmpb.Result) string {
	who := c.GetActor().GetId()
	if person := c.GetActor().GetPerson(); person != "" {
		who = person + " of " + who
	}
	body := compact(bodyOf(c).Interface())
	if put := c.GetTldPut(); put != nil {
		body = describePolicy(put)
	} else if create := c.GetRegistrarCreate(); create != nil {
		body = fmt.Sprint(create.GetId(), " ", create.GetTlds())
	}
	if c.GetUrgent() {
		body += " (urgent)"
	}
	line := fmt.Sprintf("%s %s %s => %v", who, core.Verb(c), body, registry.Code(result.GetCode()))
	if result.GetProposal() != 0 {
		line += fmt.Sprint(", proposal ", result.GetProposal())
	}
	return strings.TrimSpace(line)
}

// describePolicy names the settings that are not the plain ones.
func describePolicy(put *fsmpb.TLDPut) string {
	policy := put.GetPolicy().ProtoReflect()
	words := []string{put.GetName()}
	for _, field := range unusualSettings(put) {
		one := &fsmpb.TLDPolicy{}
		if !policy.Has(field) {
			words = append(words, string(field.Name())+":none")
			continue
		}
		one.ProtoReflect().Set(field, policy.Get(field))
		words = append(words, compact(one))
	}
	return strings.Join(words, " ")
}

func describeEffects(e *event) (text string) {
	for _, t := range e.touched {
		text += fmt.Sprintf(" [%s", t.domain().Name)
		if t.effects != 0 {
			text += fmt.Sprint(": ", t.effects)
		}
		if t.next != nil && len(t.next.Statuses) > 0 {
			text += fmt.Sprint("; ", strings.Join(texts(t.next.Statuses), " "))
		}
		text += "]"
	}
	return text
}

// noise is what tells nothing: placeholders, and all but the beginning of a hash.
var noise = regexp.MustCompile(`roid:"X" |salt:"some salt" | expires:true|postal:\{[^}]*\} |(certificate_sha256|data):"(\\.|[^"])*"|[a-l]{28}\b`)

func compact(m proto.Message) string {
	return noise.ReplaceAllString(strings.Join(strings.Fields(prototext.MarshalOptions{}.Format(m)), " "), "")
}
