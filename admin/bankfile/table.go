package bankfile

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/rowfile"
	"cadastre/registry"
)

// Fields returns the meanings that a column of a table can have.
func Fields() []string {
	return []string{"date", "amount", "credit", "debit", "direction", "currency", "text", "payer", "id", "balance", "status"}
}

// columnMap has the column headings for each field. Only the field "text" can have several.
type columnMap struct {
	headings map[string][]string
	// named are the headings that the options name explicitly. The file must have all of them.
	named []string
}

// parseColumns reads pairs of the form FIELD=HEADING. For a field without a pair, the heading is
// the field's own name. A pair without a heading says that the field has no column.
func parseColumns(pairs []string) (*columnMap, error) {
	m := &columnMap{headings: map[string][]string{}}
	isAbsent := map[string]bool{}
	for _, pair := range pairs {
		field, heading, _ := strings.Cut(pair, "=")
		field = strings.ToLower(strings.TrimSpace(field))
		heading = strings.TrimSpace(heading)
		if !slices.Contains(Fields(), field) || !strings.Contains(pair, "=") {
			return nil, fmt.Errorf("the column %.80q is not FIELD=HEADING with one of the fields %s", pair, strings.Join(Fields(), ", "))
		}
		if heading == "" {
			isAbsent[field] = true
			continue
		}
		if len(m.headings[field]) > 0 && field != "text" {
			return nil, fmt.Errorf("two columns are named for %s, and only text can have several", field)
		}
		m.headings[field], m.named = append(m.headings[field], heading), append(m.named, heading)
	}
	for _, field := range Fields() {
		if len(m.headings[field]) == 0 && indexOf(m.named, field) < 0 && !isAbsent[field] {
			m.headings[field] = []string{field}
		}
	}
	return m, nil
}

// indexOf returns the index of the wanted heading, or -1. It ignores case, spaces and underscores.
func indexOf(headings []string, wanted string) int {
	plain := func(text string) string { return strings.Join(strings.Fields(strings.ReplaceAll(text, "_", " ")), "") }
	return slices.IndexFunc(headings, func(heading string) bool { return strings.EqualFold(plain(heading), plain(wanted)) })
}

// places returns the indexes of each field's columns, and a description of each required column
// that the headings lack.
func (m *columnMap) places(headings []string) (places map[string][]int, missing []string) {
	places = map[string][]int{}
	for field, wanted := range m.headings {
		for _, heading := range wanted {
			if at := indexOf(headings, heading); at >= 0 {
				places[field] = append(places[field], at)
			}
		}
	}
	for _, heading := range m.named {
		if indexOf(headings, heading) < 0 {
			missing = append(missing, fmt.Sprintf("%.80q", heading))
		}
	}
	for _, field := range []string{"date", "amount", "text"} {
		isNamed := slices.ContainsFunc(m.headings[field], func(heading string) bool { return slices.Contains(m.named, heading) })
		if places[field] == nil && !isNamed && (field != "amount" || places["credit"] == nil) {
			missing = append(missing, "a column for "+field)
		}
	}
	return places, missing
}

// table reads the rows of a bank's CSV file.
type table struct {
	*rowfile.Table
	options Options
	places  map[string][]int
	// currency is the currency of all rows.
	currency string
	// unmarked counts the rows with neither an id nor a balance. Such a row cannot be told from an
	// equal payment of the same day.
	unmarked int
	// firstDebit is the first debit as the table writes it, with or without a minus.
	firstDebit int64
	// ends are the opening and the closing balance, as far as they are known.
	ends [2]movement
	// mayHaveDatedBalances is set for a second reading, if the first and last rows do not fit as payments.
	mayHaveDatedBalances bool
	// beginsWithoutAmount is set if the first row is a dated balance that cannot be read as a payment.
	beginsWithoutAmount bool
}

func openTable(text string, o Options) (*table, error) {
	columns, err := parseColumns(o.Columns)
	if err != nil {
		return nil, err
	}
	if o.DateOrder != "" && o.DateOrder != "dmy" && o.DateOrder != "mdy" {
		return nil, fmt.Errorf("the order of dates is dmy or mdy, not %.10q", o.DateOrder)
	}
	if o.DecimalMark != "" && o.DecimalMark != "point" && o.DecimalMark != "comma" {
		return nil, fmt.Errorf("the decimal mark is point or comma, not %.10q", o.DecimalMark)
	}
	_, lacking := columns.places(nil)
	rows, err := rowfile.NewTable(strings.NewReader(text), func(headings []string) int {
		places, missing := columns.places(headings)
		if len(missing) == 0 {
			return places["date"][0]
		}
		if len(missing) < len(lacking) {
			lacking = missing
		}
		return -1
	})
	if areNumbers(columns.named) && (err != nil || !areNumbers(rows.Headings)) {
		rows, err = columns.openNumbered(text)
	}
	if errors.Is(err, rowfile.ErrNoHeadings) {
		return nil, fmt.Errorf("the file is no XML, and as a table it lacks %s: name the columns as FIELD=HEADING, "+
			"or all as FIELD=NUMBER if it has no headings", strings.Join(lacking, ", "))
	}
	if err != nil {
		return nil, err
	}
	t := &table{Table: rows, options: o, currency: strings.ToUpper(o.Currency)}
	t.places, _ = columns.places(rows.Headings)
	for _, field := range Fields() {
		for _, at := range t.places[field] {
			if indexOf(rows.Headings[at+1:], rows.Headings[at]) >= 0 {
				return nil, fmt.Errorf("two columns have the heading %s: rename one", rows.ColumnName(at))
			}
		}
	}
	return t, nil
}

// movement is what a row does to the balance.
type movement struct {
	line           int
	milli, balance int64
	hasBalance     bool
}

func (f *File) readTable(text string, o Options) error {
	t, err := openTable(text, o)
	if err != nil {
		return err
	}
	unread := *f
	err = f.readRows(t, text)
	if err == nil {
		return nil
	}
	t, _ = openTable(text, o) // it has been opened before
	t.mayHaveDatedBalances = true
	secondErr := unread.readRows(t, text)
	if secondErr != nil && !t.beginsWithoutAmount {
		return err
	}
	*f = unread
	return secondErr
}

func (f *File) readEmpty(o Options) error {
	t := &table{options: o, currency: strings.ToUpper(o.Currency)}
	if err := f.findEnds(t, [2]*row{}); err != nil {
		return err
	}
	return f.checkBalances(t, nil)
}

func (f *File) readRows(t *table, text string) error {
	first, err := t.nextRow()
	if err != nil {
		return err
	}
	var movements []movement
	var ends [2]*row
	for current := first; current != nil; {
		next, err := t.nextRow()
		if err != nil {
			return err
		}
		switch {
		case current == first && t.isBalance(current.cells):
			ends[0] = current
			t.beginsWithoutAmount = t.places["amount"] != nil && t.value(current.cells, "amount") == "" && isDay(t.value(current.cells, "date"))
		case next == nil && t.isBalance(current.cells):
			ends[1] = current
		default:
			m, err := f.readRow(t, current.cells)
			if err != nil {
				return fmt.Errorf("line %d: %w", current.line, err)
			}
			if m != nil {
				m.line = current.line
				movements = append(movements, *m)
			}
		}
		current = next
	}
	if t.mayHaveDatedBalances && slices.Contains(ends[:], nil) { // shown only if the first row is a balance
		return errors.New("the first row is a balance and the last is none, so the file may be cut off: if it is whole, delete the first row and give both balances")
	}
	if err := f.findEnds(t, ends); err != nil {
		return err
	}
	if !strings.HasSuffix(text, "\n") && !strings.HasSuffix(text, "\r") && !t.hasBothEnds() {
		return errors.New("the last line has no line break, so the file may be cut off: give the opening and the closing balance to show that it is whole")
	}
	if t.unmarked > 0 && !t.hasBothEnds() {
		f.note("Rows with neither an id nor a balance: %d. An equal row of the same day in another file counts as the same payment, so export whole days.", t.unmarked)
	}
	return f.checkBalances(t, movements)
}

// row is one of a table, with its line.
type row struct {
	cells []string
	line  int
}

// nextRow returns nil after the last.
func (t *table) nextRow() (*row, error) {
	cells, line, err := t.Next()
	if errors.Is(err, io.EOF) {
		return nil, nil
	}
	return &row{cells, line}, err
}

func (t *table) value(cells []string, field string) string {
	var values []string
	for _, at := range t.places[field] {
		values = append(values, cells[at])
	}
	return strings.TrimSpace(strings.Join(values, " "))
}

// readRow adds the payment of a row to the file, and returns its effect on the balance. It returns
// nil for a row that the bank has not booked.
func (f *File) readRow(t *table, cells []string) (*movement, error) {
	if t.places["status"] != nil {
		isBooked, err := parseStatus(t.value(cells, "status"))
		if err != nil || !isBooked {
			f.pending++
			return nil, err
		}
	}
	currency := cmp.Or(strings.ToUpper(t.value(cells, "currency")), t.currency)
	t.currency = cmp.Or(t.currency, currency)
	if currency == "" {
		return nil, errors.New("the currency is not known: give it, or name its column")
	}
	if currency != t.currency {
		return nil, fmt.Errorf("the row is in %.10q, but the file is in %.10q", currency, t.currency)
	}
	day, err := parseDay(t.value(cells, "date"), t.options.DateOrder)
	if err != nil {
		return nil, err
	}
	m := &movement{hasBalance: t.value(cells, "balance") != ""}
	if m.milli, err = t.amount(cells); err == nil && m.hasBalance {
		m.balance, err = parseAmount(t.value(cells, "balance"), currency, t.options.DecimalMark)
	}
	if err != nil {
		return nil, err
	}
	p := payment{day: day, currency: currency, milli: m.milli, reference: t.value(cells, "id"), payer: t.value(cells, "payer"), text: t.value(cells, "text")}
	p.namedAccount = t.options.Account
	// A row's line number changes when another period is exported, so its content serves as its
	// place.
	p.place = squeezed(p.payer + "\x00" + p.text)
	if isRounded(p.reference) {
		return nil, fmt.Errorf("the id %.40q is a number that a spreadsheet has rounded: import the file as it came from the bank", p.reference)
	}
	if m.hasBalance {
		p.place += " " + registry.HundredthsText(registry.FromThousandths(m.balance))
		p.hasBalance = true
	} else if bankReference(p.reference) == "" {
		t.unmarked++
	}
	return m, f.add(p)
}

// amount reads the amount of a row. A table has one column with signed amounts, or an amount column
// and a direction column, or a credit column and a debit column.
func (t *table) amount(cells []string) (int64, error) {
	if t.places["amount"] == nil {
		credit, creditErr := parseAmount(cmp.Or(t.value(cells, "credit"), "0"), t.currency, t.options.DecimalMark)
		debit, debitErr := parseAmount(cmp.Or(t.value(cells, "debit"), "0"), t.currency, t.options.DecimalMark)
		if credit != 0 && debit != 0 {
			return 0, errors.New("the row has both a credit and a debit")
		}
		debit, signErr := t.debit(debit)
		return credit + debit, cmp.Or(creditErr, debitErr, signErr)
	}
	milli, err := parseAmount(t.value(cells, "amount"), t.currency, t.options.DecimalMark)
	if err != nil || t.places["direction"] == nil {
		return milli, err
	}
	switch word := t.value(cells, "direction"); strings.ToLower(word) {
	case "d", "dr", "db", "dbit", "debit", "-", "s", "soll", "af", "débit":
		return t.debit(milli)
	case "c", "cr", "crdt", "credit", "+", "h", "haben", "bij", "crédit":
		return milli, nil
	default:
		return 0, fmt.Errorf("the direction %.20q is not known: want credit or debit, or C or D", word)
	}
}

// debit returns a debit as a negative amount. Banks write debits either with or without a minus. If
// a table has both forms, some of its debits are corrections that bring money in, and debit returns
// an error.
func (t *table) debit(milli int64) (int64, error) {
	if t.firstDebit = cmp.Or(t.firstDebit, milli); milli != 0 && (milli < 0) != (t.firstDebit < 0) {
		return 0, errors.New("the table has debits with and without a minus: write a correction that brings money in as a credit")
	}
	return -max(milli, -milli), nil
}

// checkBalances checks the running balance through the rows, which may be in either order of time.
// A table that has lost rows at either end is still consistent, so only the opening and closing
// balances can show that it is complete.
func (f *File) checkBalances(t *table, movements []movement) error {
	o := t.options
	closingDay, err := f.closingDay(t)
	if err != nil {
		return err
	}
	ends := t.ends
	opening, closing, err := balancesAround(slices.Concat(ends[:1], movements, ends[1:]), t.currency)
	if err != nil {
		slices.Reverse(movements)
		var reversedErr error
		if opening, closing, reversedErr = balancesAround(slices.Concat(ends[:1], movements, ends[1:]), t.currency); reversedErr != nil {
			return err
		}
	}
	hasColumn := slices.ContainsFunc(movements, func(m movement) bool { return m.hasBalance })
	switch {
	case t.hasBothEnds():
		f.noteBalances("The table", opening, closing, oneLine(t.currency, 3))
	case !o.Unchecked || (!hasColumn && o.Opening+o.Closing != ""):
		return errors.New("nothing shows that the table is whole: give both the opening and the closing balance from the bank's statement, or accept the file unchecked")
	case hasColumn:
		f.note("The rows lead from %s to %s %s. Rows that are missing at either end would not be noticed.",
			formatMilli(opening, t.currency), formatMilli(closing, t.currency), oneLine(t.currency, 3))
	default:
		f.note("The balances were not checked.")
		return nil
	}
	before := f.addDays(&fsmpb.BankDay{Account: compact(o.Account), Currency: t.currency}, opening, slices.Concat(f.payments, closingDay))
	for i := range f.payments {
		f.payments[i].isBetweenBalances = true
		// The balance at the start of a row's day tells the row from an equal row in another export
		// of that day.
		if p := &f.payments[i]; !p.hasBalance {
			p.part = formatPart(before[p.day.Format(time.DateOnly)])
		}
	}
	return nil
}

// closingDay returns a payment of zero on the day of the closing balance, if the options give that
// day. The payment makes the table extend to that day, even if the day has no rows.
func (f *File) closingDay(t *table) ([]payment, error) {
	o := t.options
	hasBalances := t.hasBothEnds()
	switch {
	case o.ClosingDay == "" && hasBalances && len(f.payments) == 0:
		f.note("Warning: the table has no payments, so its balances are not recorded. Give the day with --closing-day.")
		return nil, nil
	case o.ClosingDay == "":
		return nil, nil
	case !hasBalances:
		return nil, errors.New("a closing day needs both the opening and the closing balance")
	case t.currency == "":
		return nil, errors.New("the table has no row that tells its currency: give it with --currency")
	}
	day, err := parseDay(strings.TrimSpace(o.ClosingDay), o.DateOrder)
	if err != nil {
		return nil, fmt.Errorf("the closing day: %w", err)
	}
	for i := range f.payments {
		if f.payments[i].day.After(day) {
			return nil, fmt.Errorf("the closing day is %s, but the table has a row of %s: give the last day of the statement",
				day.Format(time.DateOnly), f.payments[i].day.Format(time.DateOnly))
		}
	}
	return []payment{{day: day}}, nil
}

// balancesAround returns the balances before and after the movements. It fails if the balances
// within the movements do not agree with their amounts.
func balancesAround(movements []movement, currency string) (opening, closing int64, err error) {
	var moved int64
	isKnown := false
	for _, m := range movements {
		switch moved += m.milli; {
		case !m.hasBalance:
		case !isKnown:
			opening = m.balance - moved
			isKnown = true
		case opening+moved != m.balance && m.line == 0:
			return 0, 0, errBalances(opening, moved, m.balance, currency)
		case opening+moved != m.balance:
			return 0, 0, fmt.Errorf("line %d: the balance is %s, but the rows before make %s: rows are missing or changed, or the columns are named wrongly",
				m.line, formatMilli(m.balance, currency), formatMilli(opening+moved, currency))
		}
	}
	return opening, opening + moved, nil
}
