package api

import (
	"context"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"time"

	"cadastre/admin/plans"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/zone"
)

// planInput describes a plan. The tag "for" names the actions that take a member.
type planInput struct {
	Action string                `json:"action" enum:"lock,status,set,transfer,restore,delete,undo"`
	Names  []registry.DomainName `json:"names,omitempty" max:"10000" for:"lock status set transfer restore delete" example:"[\"meadow.example\"]"`
	Filter string                `json:"filter,omitempty" for:"lock status set transfer restore delete" doc:"In the place of names: the query of GET /v1/domains, such as ns=ns1.host.net&tld=example."`
	CaseID string                `json:"case_id,omitempty" for:"status set transfer restore delete" doc:"The id of the open case that this belongs to."`

	Add         []string               `json:"add,omitempty" for:"status" doc:"For status: server statuses to set."`
	Remove      []string               `json:"remove,omitempty" for:"status" doc:"For status: server statuses to remove."`
	NameServers *[]registry.DomainName `json:"name_servers,omitempty" for:"set" doc:"For set. An empty list removes all."`
	DS          *[]string              `json:"ds,omitempty" for:"set" doc:"For set: DS records as in a zone file. An empty list removes all."`
	KeepDS      bool                   `json:"keep_ds,omitempty" for:"set" doc:"For set: keep the DS records. Giving a signed name a new name server needs this or ds."`
	PriceClass  *string                `json:"price_class,omitempty" for:"set" doc:"For set. It also needs the role policy."`
	Registrant  registry.ContactID     `json:"registrant,omitempty" for:"set transfer" doc:"For set and transfer."`
	To          registry.RegistrarID   `json:"to,omitempty" for:"transfer" doc:"For transfer: the new registrar."`
	Now         bool                   `json:"now,omitempty" for:"delete" doc:"For delete: free the names at once. Nobody can restore them then."`
	Actor       string                 `json:"actor,omitempty" for:"undo" doc:"For undo: a registrar, a person, the id of an API token, or plan:NUMBER."`
	Since       *time.Time             `json:"since,omitempty" for:"undo" doc:"For undo: the first instant."`
	Until       *time.Time             `json:"until,omitempty" for:"undo" doc:"For undo: the last instant."`
}

func (in *planInput) preview(c *call) (*plans.Preview, error) {
	for _, m := range membersOf(reflect.TypeFor[planInput]()) {
		actions := strings.Fields(m.Tag.Get("for"))
		if len(actions) > 0 && !slices.Contains(actions, in.Action) && !reflect.ValueOf(in).Elem().FieldByIndex(m.Index).IsZero() {
			return nil, invalid(m.name, "the action "+in.Action+" does not take this; leave it out")
		}
	}
	action, err := in.action()
	if err != nil {
		return nil, err
	}
	names := texts(in.Names)
	if in.Filter != "" {
		if in.Names != nil {
			return nil, invalid("filter", "give either names or a filter")
		}
		if names, err = c.filteredNames(in.Filter); err != nil {
			return nil, err
		}
	}
	preview, err := plans.NewPreview(c.ctx, c.admin(), action, names)
	if err == nil && len(preview.KeepsFormerDS) > 0 && !in.KeepDS {
		return nil, invalid("ds", plans.DSQuestion(preview.KeepsFormerDS)+". Give ds with the new records or with none, or keep_ds")
	}
	return preview, err
}

func (in *planInput) action() (*fsmpb.PlanAction, error) {
	action := &fsmpb.PlanAction{}
	about := (&decision{CaseID: in.CaseID}).about()
	switch in.Action {
	case "lock":
		action.Body = &fsmpb.PlanAction_DomainLock{DomainLock: &fsmpb.DomainLock{}}
	case "status":
		action.Body = &fsmpb.PlanAction_DomainServerUpdate{DomainServerUpdate: &fsmpb.DomainServerUpdate{AddStatuses: in.Add, RemoveStatuses: in.Remove, Case: about}}
	case "transfer":
		transfer := &fsmpb.DomainServerTransfer{To: string(in.To), Registrant: string(in.Registrant), Case: about}
		action.Body = &fsmpb.PlanAction_DomainServerTransfer{DomainServerTransfer: transfer}
	case "restore":
		action.Body = &fsmpb.PlanAction_DomainServerRestore{DomainServerRestore: &fsmpb.DomainServerRestore{Case: about}}
	case "delete":
		action.Body = &fsmpb.PlanAction_DomainServerDelete{DomainServerDelete: &fsmpb.DomainServerDelete{Now: in.Now, Case: about}}
	case "undo":
		ms := func(at *time.Time) int64 {
			if at == nil {
				return 0
			}
			return max(at.UnixMilli(), 1)
		}
		action.Body = &fsmpb.PlanAction_Undo{Undo: &fsmpb.Undo{Actor: in.Actor, SinceMs: ms(in.Since), UntilMs: ms(in.Until)}}
	default:
		set := &fsmpb.DomainServerSet{PriceClass: in.PriceClass, Case: about}
		action.Body = &fsmpb.PlanAction_DomainServerSet{DomainServerSet: set}
		return action, in.fill(set)
	}
	return action, nil
}

func (in *planInput) fill(set *fsmpb.DomainServerSet) error {
	if in.Registrant != "" {
		set.Registrant = new(string(in.Registrant))
	}
	if in.NameServers != nil {
		set.NameServers = &fsmpb.NameServerSet{Names: texts(*in.NameServers)}
	}
	if in.KeepDS && (in.DS != nil || in.NameServers == nil) {
		return invalid("keep_ds", "it goes with name_servers, and without ds")
	}
	if in.DS == nil {
		return nil
	}
	set.Ds = &fsmpb.DelegationSignerSet{}
	for _, text := range *in.DS {
		records, err := zone.ParseDS("", text)
		if err != nil {
			return invalid("ds", err.Error())
		}
		set.Ds.Records = append(set.Ds.Records, core.SignersToProto(records)...)
	}
	return nil
}

// filteredNames returns the names of the domains that pass a filter. It refuses a filter with an
// empty value, which would select more names than were meant.
func (c *call) filteredNames(filter string) (names []string, err error) {
	query, err := url.ParseQuery(filter)
	if err != nil || len(query) == 0 {
		return nil, invalid("filter", "want a query such as registrar=reg-a&tld=example")
	}
	request := &clusterpb.ListObjectsRequest{Kind: uint32(registry.KindDomain)}
	for name, values := range query {
		if len(values) != 1 || strings.TrimSpace(values[0]) == "" {
			return nil, invalid("filter", "give one value for "+name)
		}
		request.Parameters = append(request.Parameters, &clusterpb.ListParameter{Name: name, Value: values[0]})
	}
	ctx, cancel := context.WithCancel(c.ctx)
	defer cancel()
	stream, err := c.admin().ListObjects(ctx, request)
	for chunk := (&clusterpb.ListObjectsChunk{}); err == nil && !chunk.GetDone() && len(names) <= registry.MaxPlanItems; {
		chunk, err = stream.Recv()
		for _, object := range chunk.GetObjects() {
			names = append(names, object.GetCells()[0])
		}
	}
	return names, err
}
