package store

import "cadastre/registry"

// The data of the Trademark Clearinghouse.
const (
	tableTrademarkEntry table = 0x4a // list, key → entry
	tableLordnLine      table = 0x4b // TLD, kind, stage, time of the registration, ROID → line
	tableLordnSeries    table = 0x4c // TLD, kind → series
	// tableMarkContent has no history, so that the data of a mark's holder is deleted together with
	// the application.
	tableMarkContent table = 0x4d // application → its mark

	metaTrademarkAuthority = "tmch/ca"
	metaTrademarkList      = "tmch/list/"
)

// TrademarkAuthority returns the certificate of the clearinghouse's CA in DER, nil if there is none.
func (tx *ReadTx) TrademarkAuthority() []byte {
	value, _ := tx.get(tableMeta.key().tail(metaTrademarkAuthority))
	return value
}

// PutTrademarkAuthority replaces the certificate of the clearinghouse's CA.
func (tx *Tx) PutTrademarkAuthority(certificate []byte) {
	tx.set(tableMeta.key().tail(metaTrademarkAuthority), certificate)
}

// UsesClearinghouse reports whether the CA or any list was ever loaded.
func (tx *ReadTx) UsesClearinghouse() bool {
	for _, list := range registry.TrademarkLists() {
		if tx.has(trademarkListKey(list)) {
			return true
		}
	}
	return len(tx.TrademarkAuthority()) > 0
}

func trademarkListKey(list registry.TrademarkList) key {
	return tableMeta.key().tail(metaTrademarkList).tail(string(list))
}

// TrademarkList returns the state of a list, which is zero if it was never loaded.
func (tx *ReadTx) TrademarkList(list registry.TrademarkList) registry.TrademarkListState {
	return valueOrZero(tx, trademarkListKey(list), "trademark list", trademarkListFields)
}

// HasTrademarkList reports whether a file of the list was ever loaded to its end. Each create in a
// claims phase calls it, so the decoded answer is cached.
func (tx *ReadTx) HasTrademarkList(list registry.TrademarkList) bool {
	k := tableMeta.key().tail(metaTrademarkList).tail(string(list))
	value, found := tx.get(k)
	return found && decoded(tx, k, value, func(row []byte) bool {
		return !readValue("trademark list", row, trademarkListFields).CreatedAt.IsZero()
	})
}

// PutTrademarkList writes the state of a list.
func (tx *Tx) PutTrademarkList(list registry.TrademarkList, s *registry.TrademarkListState) {
	tx.set(trademarkListKey(list), writeRow(s, trademarkListFields))
}

func trademarkEntries(list registry.TrademarkList) key {
	return tableTrademarkEntry.key().str(string(list))
}

// TrademarkEntry looks a key up in a list.
func (tx *ReadTx) TrademarkEntry(list registry.TrademarkList, key string) (registry.TrademarkEntry, bool) {
	return getRow(tx, tableTrademarkEntry.key().str(string(list)).tail(key), func(value []byte) registry.TrademarkEntry {
		return decodeTrademarkEntry(key, value)
	})
}

// EachTrademarkEntry calls fn for the entries of a list after a key, in order, until it returns false.
func (tx *ReadTx) EachTrademarkEntry(list registry.TrademarkList, after string, fn func(registry.TrademarkEntry) bool) {
	tx.scan(trademarkEntries(list), trademarkEntries(list).str(after), func(rest, value []byte) bool {
		return fn(decodeTrademarkEntry(string(rest), value))
	})
}

// PutTrademarkEntry writes an entry and reports whether it is new.
func (tx *Tx) PutTrademarkEntry(list registry.TrademarkList, e *registry.TrademarkEntry) bool {
	k := trademarkEntries(list).tail(e.Key)
	isNew := !tx.has(k)
	tx.set(k, writeRow(e, trademarkEntryFields))
	return isNew
}

// DeleteTrademarkEntry removes an entry and reports whether there was one.
func (tx *Tx) DeleteTrademarkEntry(list registry.TrademarkList, key string) bool {
	k := trademarkEntries(list).tail(key)
	found := tx.has(k)
	tx.del(k)
	return found
}

func decodeTrademarkEntry(key string, value []byte) registry.TrademarkEntry {
	e := readValue("trademark entry", value, trademarkEntryFields)
	e.Key = key
	return e
}

// MarkContent returns the mark that came signed with an application, unless it was erased.
func (tx *ReadTx) MarkContent(application string) (registry.MarkContent, bool) {
	value, found := tx.get(tableMarkContent.key().tail(application))
	return readValue("mark", value, markContentFields), found
}

// PutMarkContent keeps the mark of an application for as long as the application.
func (tx *Tx) PutMarkContent(application string, m *registry.MarkContent) {
	tx.set(tableMarkContent.key().tail(application), writeRow(m, markContentFields))
}

// EachApplicationWithMark calls fn for the applications that have a MarkContent, until it returns
// false.
func (tx *ReadTx) EachApplicationWithMark(fn func(application string) bool) {
	tx.scan(tableMarkContent.key(), nil, func(rest, _ []byte) bool { return fn(string(rest)) })
}

func lordnSeriesKey(tld registry.DomainName, kind registry.LordnKind) key {
	return tableLordnSeries.key().str(string(tld)).tail(string(kind))
}

// LordnSeries returns the state of a series of reports, which is empty if there has been none.
func (tx *ReadTx) LordnSeries(tld registry.DomainName, kind registry.LordnKind) *registry.LordnSeries {
	value, _ := tx.get(lordnSeriesKey(tld, kind))
	s := &registry.LordnSeries{TLD: tld, Kind: kind}
	readRow("series of reports", value, s, lordnSeriesFields)
	return s
}

// AllLordnSeries returns the series by TLD and kind. A TLD has up to four.
func (tx *ReadTx) AllLordnSeries() (all []*registry.LordnSeries) {
	tx.scan(tableLordnSeries.key(), nil, func(rest, value []byte) bool {
		tld, kind := cutKey("series of reports", rest)
		s := &registry.LordnSeries{TLD: registry.DomainName(tld), Kind: registry.LordnKind(kind)}
		readRow("series of reports", value, s, lordnSeriesFields)
		all = append(all, s)
		return true
	})
	return all
}

// PutLordnSeries writes a series.
func (tx *Tx) PutLordnSeries(s *registry.LordnSeries) {
	tx.set(lordnSeriesKey(s.TLD, s.Kind), writeRow(s, lordnSeriesFields))
}

func lordnLines(s *registry.LordnSeries, stage registry.LordnStage) key {
	return append(tableLordnLine.key().str(string(s.TLD)).str(string(s.Kind)), byte(stage))
}

func lordnLineKey(s *registry.LordnSeries, stage registry.LordnStage, line *registry.LordnLine) key {
	return lordnLines(s, stage).uint(uint64(line.RegisteredAt.UnixMilli())).tail(string(line.ROID))
}

// EachLordnLine calls fn for the lines in a stage, the oldest first, until it returns false.
func (tx *ReadTx) EachLordnLine(s *registry.LordnSeries, stage registry.LordnStage, fn func(*registry.LordnLine) bool) {
	tx.scan(lordnLines(s, stage), nil, func(_, value []byte) bool {
		line := readValue("line of a report", value, lordnLineFields)
		return fn(&line)
	})
}

// LordnLines returns the oldest lines in a stage, up to limit.
func (tx *ReadTx) LordnLines(s *registry.LordnSeries, stage registry.LordnStage, limit int) (lines []*registry.LordnLine) {
	if *s.Count(stage) == 0 { // avoids a scan over deleted rows
		return nil
	}
	tx.EachLordnLine(s, stage, func(line *registry.LordnLine) bool {
		lines = append(lines, line)
		return len(lines) < limit
	})
	return lines
}

// AddLordnLine puts a line into a stage and counts it in s, which the caller has to write.
func (tx *Tx) AddLordnLine(s *registry.LordnSeries, stage registry.LordnStage, line *registry.LordnLine) {
	tx.set(lordnLineKey(s, stage, line), writeRow(line, lordnLineFields))
	*s.Count(stage)++
}

// RemoveLordnLine undoes AddLordnLine.
func (tx *Tx) RemoveLordnLine(s *registry.LordnSeries, stage registry.LordnStage, line *registry.LordnLine) {
	tx.del(lordnLineKey(s, stage, line))
	*s.Count(stage)--
}

func trademarkListFields(f *fields, s *registry.TrademarkListState) {
	f.time(1, &s.CreatedAt)
	f.time(2, &s.LoadedAt)
	number(f, 3, &s.LoadedEntries)
	f.flag(4, &s.IsSigned)
	number(f, 5, &s.Entries)
	number(f, 6, &s.Load)
	f.time(7, &s.FetchedAt)
	deliveryFailureFields(f, &s.DeliveryFailures)
}

func deliveryFailureFields(f *fields, d *registry.DeliveryFailures) {
	number(f, 20, &d.Failures)
	number(f, 21, &d.Problem)
	f.time(22, &d.RetryAt)
}

func trademarkEntryFields(f *fields, e *registry.TrademarkEntry) {
	text(f, 1, &e.LookupKey)
	f.time(2, &e.ListedAt)
}

func markContentFields(f *fields, m *registry.MarkContent) {
	text(f, 1, &m.Name)
	f.bytes(2, &m.Document)
}

func trademarkProofFields(f *fields, p *registry.TrademarkProof) {
	text(f, 1, &p.Kind)
	text(f, 2, &p.ID)
	f.time(3, &p.AcceptedAt)
}

func lordnLineFields(f *fields, l *registry.LordnLine) {
	text(f, 1, &l.ROID)
	text(f, 2, &l.Name)
	text(f, 3, &l.Registrar)
	message(f, 4, &l.Proof, true, trademarkProofFields)
	f.time(5, &l.RegisteredAt)
	f.time(6, &l.AppliedAt)
	number(f, 7, &l.IANAID)
	number(f, 8, &l.Code)
}

func lordnSeriesFields(f *fields, s *registry.LordnSeries) {
	number(f, 1, &s.Waiting)
	number(f, 2, &s.InFile)
	number(f, 3, &s.Rejected)
	number(f, 4, &s.Accepted)
	number(f, 5, &s.Dismissed)
	f.time(6, &s.FileAt)
	text(f, 7, &s.LogPath)
	f.time(8, &s.NextAt)
	messages(f, 9, &s.Warned, lordnLineFields)
	deliveryFailureFields(f, &s.DeliveryFailures)
}
