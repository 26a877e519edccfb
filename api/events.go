package api

import (
	"encoding/json"
	"errors"
	"net/http"
	"strings"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/query/events"
	"cadastre/registry"
)

func eventRoutes() []route {
	everybody := calls.AccessTo(clusterpb.Admin_Events_FullMethodName)
	return []route{
		handle("GET /v1/events", "listEvents", "Read what has happened, in order and without gaps", everybody, listEvents).
			explained("Callers see only what is theirs. A cursor works on every node. One that is too old or from before a restore gets the status 410, " +
				"with the code cursor_too_old or cursor_before_restore. With zone, staff get the changes of that zone instead; the role zone allows only this."),
	}
}

type listEventsInput struct {
	After  string              `query:"after" doc:"A cursor from an earlier answer, or now. Without it the feed is read from its beginning."`
	Since  instant             `query:"since" doc:"In the place of a cursor: the time of the first event."`
	Types  []string            `query:"type" doc:"Only these types, such as domain.created or domain.*."`
	Limit  *uint32             `query:"limit" max:"1000" doc:"The most events in the answer; 100 by default."`
	Wait   uint32              `query:"wait" max:"60" doc:"How many seconds to wait if there is no event yet. The answer comes after 50 at the latest."`
	Zone   registry.DomainName `query:"zone" doc:"Read the changes of this TLD's zone instead."`
	Serial *uint32             `query:"serial" max:"4294967295" doc:"With zone, in the place of a cursor: the serial of the zone that you have."`
}

// EventFeed is a part of a feed.
type EventFeed struct {
	Events []events.Event `json:"events"`
	Next   string         `json:"next" doc:"The cursor for the next request."`
	More   bool           `json:"more" doc:"The end was not reached: ask again at once, even if there were no events."`
}

func listEvents(c *call, in *listEventsInput) (*EventFeed, error) {
	request := &clusterpb.EventsRequest{After: in.After, WaitSeconds: in.Wait, Tld: string(in.Zone), Serial: in.Serial}
	if in.Limit != nil {
		request.Limit = *in.Limit
	}
	if c.r.URL.Query().Has("since") {
		request.SinceMs = new(in.Since.unixMilli())
	}
	for _, types := range in.Types {
		request.Types = append(request.Types, strings.Split(types, ",")...)
	}
	response, err := c.admin().Events(c.ctx, request)
	if err != nil {
		return nil, goneOr(err)
	}
	out := &EventFeed{Events: make([]events.Event, len(response.GetEvents())), Next: response.GetNext(), More: response.GetMore()}
	for i, event := range response.GetEvents() {
		if err := json.Unmarshal(event, &out.Events[i]); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// goneOr turns the refusal of a cursor that was once valid into a problem with status 410. It
// returns other errors unchanged.
func goneOr(err error) error {
	refused, _ := errors.AsType[*registry.Error](err)
	if code := events.Gone(err); code != "" {
		return &Problem{Status: http.StatusGone, Code: code, Detail: refused.Reason, Field: "after", Value: refused.Value, cause: err}
	}
	return err
}
