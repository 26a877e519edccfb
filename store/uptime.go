package store

import (
	"encoding/binary"
	"time"

	"cadastre/registry"
)

const tableUptime table = 0xda // month, service, node, beginning → end

func uptimePrefix(month time.Time, service registry.Service) key {
	return tableUptime.key().month(month).bytes([]byte{byte(service)})
}

// AddUptime records that a node offered a service during a period, which lies within one month. It
// extends the node's latest period if it follows that without a gap.
func (tx *Tx) AddUptime(service registry.Service, nodeID string, from, to time.Time) {
	prefix := uptimePrefix(from, service).str(nodeID)
	begin := uint64(from.UnixMilli())
	end := uint64(to.UnixMilli())
	tx.scanBack(prefix, uptimePrefix(from, service).str(nodeID).uint(begin+1), func(rest, value []byte) bool {
		if earlierEnd := decodeUint("uptime", value); earlierEnd >= begin {
			begin = uptimeBegin(rest)
			end = max(end, earlierEnd)
		}
		return false
	})
	tx.set(prefix.uint(begin), uintRow(end))
}

func uptimeBegin(rest []byte) uint64 {
	if len(rest) != 8 {
		corrupt("uptime", errRow)
	}
	return binary.BigEndian.Uint64(rest)
}

// EachUptime calls fn for the periods of the month in which a node offered the service, ordered by
// node and beginning. The periods of one node may overlap if its clock was set back.
func (tx *ReadTx) EachUptime(month time.Time, service registry.Service, fn func(nodeID string, from, to time.Time)) {
	tx.scan(uptimePrefix(month, service), nil, func(rest, value []byte) bool {
		nodeID, begin := cutKey("uptime", rest)
		fn(nodeID, time.UnixMilli(int64(uptimeBegin([]byte(begin)))).UTC(), time.UnixMilli(int64(decodeUint("uptime", value))).UTC())
		return true
	})
}
