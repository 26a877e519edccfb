package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/internal/pause"
	"cadastre/query/events"
	"cadastre/registry"
	"cadastre/store"
)

const (
	defaultEventLimit, maxEventLimit = 100, 1000
	// maxEventRead bounds the changes that one read of the feed scans, which matters for a caller
	// who may see only few of them. Such a read takes some tens of milliseconds.
	maxEventRead = 2000
	// maxEventWait is the longest wait that a caller may ask for. The answer still comes after
	// longestEventWait, because proxies commonly give up after a minute.
	maxEventWait, longestEventWait = time.Minute, 50 * time.Second
	// eventPollInterval is how often a waiting call looks for new changes.
	eventPollInterval = 100 * time.Millisecond
	// maxEventWaiters bounds the calls that wait for events on one node. It is half the number of
	// requests that the HTTP API handles at once. Staff have a separate allowance of the same size,
	// which registrars cannot use up.
	maxEventWaiters = 256
	// maxEventWaitersOfRegistrar bounds the waiting calls of one registrar. It equals the number of
	// requests that a registrar may have in progress at the HTTP API.
	maxEventWaitersOfRegistrar = 32
)

// Events returns the next events that the caller may see, and waits for some if asked to.
func (s *Service) Events(ctx context.Context, req *clusterpb.EventsRequest) (*clusterpb.EventsResponse, error) {
	read, err := eventReader(ctx, req)
	if err != nil {
		return nil, err
	}
	if err := s.forwarder.Linearizable(ctx); err != nil {
		return nil, err
	}
	until := time.Now().Add(min(time.Duration(req.GetWaitSeconds())*time.Second, longestEventWait))
	party := cluster.CallerRoles(ctx).Registrar
	mayWait := s.eventWaiters.Take(party)
	if mayWait {
		defer s.eventWaiters.Release(party)
	}
	var page *events.Page
	for readAt := uint64(0); ; {
		err := s.store.View(func(tx *store.ReadTx) (err error) {
			if applied, _ := tx.Applied(); page == nil || applied != readAt {
				readAt = applied
				page, err = read(tx, page)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
		if len(page.Events) > 0 || page.More || !time.Now().Before(until) || s.isStopping.Load() {
			return eventsResponse(page)
		}
		if !mayWait {
			return nil, cluster.Refuse(registry.CodeOverloaded, "wait", "", "too many calls wait for events at this node; try again, or ask another node")
		}
		if err := pause.For(ctx, eventPollInterval); err != nil {
			return nil, err
		}
	}
}

// EndWaits makes the calls that wait for events answer at once, so that the node can stop.
func (s *Service) EndWaits() { s.isStopping.Store(true) }

func eventsResponse(page *events.Page) (*clusterpb.EventsResponse, error) {
	out := &clusterpb.EventsResponse{Next: page.Cursor, More: page.More}
	for i := range page.Events {
		event, err := json.Marshal(&page.Events[i])
		if err != nil {
			return nil, err
		}
		out.Events = append(out.Events, event)
	}
	return out, nil
}

func checkEventsRequest(req *clusterpb.EventsRequest) error {
	isZone := req.GetTld() != ""
	switch {
	case req.GetLimit() > maxEventLimit:
		return cluster.Refuse(registry.CodeParameterRange, "limit", fmt.Sprint(req.GetLimit()), fmt.Sprintf("at most %d events can be had at once", maxEventLimit))
	case time.Duration(req.GetWaitSeconds())*time.Second > maxEventWait:
		return cluster.Refuse(registry.CodeParameterRange, "wait", fmt.Sprint(req.GetWaitSeconds()),
			fmt.Sprintf("a call waits for at most %.0f seconds", maxEventWait.Seconds()))
	case req.GetAfter() != "" && (req.SinceMs != nil || req.Serial != nil):
		return cluster.Refuse(registry.CodeParameterPolicy, "after", req.GetAfter(), "give a cursor, a time or a serial, but only one of them")
	case isZone && req.SinceMs != nil:
		return cluster.Refuse(registry.CodeParameterPolicy, "since", "", "the changes of a zone begin at a cursor or a serial, not at a time")
	case !isZone && req.Serial != nil:
		return cluster.Refuse(registry.CodeParameterPolicy, "serial", fmt.Sprint(req.GetSerial()), "a serial is that of a zone: name the zone too")
	case isZone:
		return events.CheckTypes(req.GetTypes(), events.ZoneTypes())
	default:
		return events.CheckTypes(req.GetTypes(), events.Types())
	}
}

// eventReader checks a request and returns a function that reads its events. Given a nil page, the
// function reads the first page; given a page, it reads the next one.
func eventReader(ctx context.Context, req *clusterpb.EventsRequest) (func(*store.ReadTx, *events.Page) (*events.Page, error), error) {
	if err := checkEventsRequest(req); err != nil {
		return nil, err
	}
	limit, person := int(req.GetLimit()), cluster.CallerRoles(ctx)
	if limit == 0 {
		limit = defaultEventLimit
	}
	if req.GetTld() != "" {
		return zoneEventReader(person, req, limit)
	}
	if person.ReadsZoneOnly() {
		return nil, cluster.Refuse(registry.CodeAuthorization, "zone", "", "the role zone shows the changes of zones only: name a zone")
	}
	q := events.Query{Audience: events.AudienceOf(person), Types: req.GetTypes(), Limit: limit, MaxRead: maxEventRead}
	return func(tx *store.ReadTx, last *events.Page) (_ *events.Page, err error) {
		switch {
		case last != nil:
			q.After = last.Next
		case req.SinceMs != nil:
			q.After = events.PlaceAt(tx, time.UnixMilli(req.GetSinceMs()))
		default:
			if q.After, err = events.PlaceOf(tx, req.GetAfter()); err != nil {
				return nil, err
			}
		}
		return events.Read(tx, q)
	}, nil
}

func zoneEventReader(person *registry.Person, req *clusterpb.EventsRequest, limit int) (func(*store.ReadTx, *events.Page) (*events.Page, error), error) {
	tld, err := registry.ParseDomainName(req.GetTld())
	if err != nil {
		return nil, err
	}
	if !person.SeesZone(tld) {
		return nil, cluster.Refuse(registry.CodeAuthorization, "zone", string(tld), "the roles of "+person.Name+" do not show the changes of this zone")
	}
	q := events.ZoneQuery{TLD: tld, After: req.GetAfter(), Serial: req.Serial, Types: req.GetTypes(), Limit: limit, MaxRead: maxEventRead}
	return func(tx *store.ReadTx, last *events.Page) (*events.Page, error) {
		if last != nil {
			q.After = last.Cursor
			q.Serial = nil
		}
		return events.ReadZone(tx, q)
	}, nil
}
