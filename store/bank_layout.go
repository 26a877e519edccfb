package store

const metaBankLayout = "bank layout"

// BankLayout is how the last CSV statement with named columns was read.
type BankLayout struct {
	// Columns are of the form FIELD=HEADING.
	Columns                []string
	DateOrder, DecimalMark string
	// Currency and Encoding are kept from registry.LevelStatementChoices on.
	Currency, Encoding string
}

func bankLayoutFields(f *fields, l *BankLayout) {
	texts(f, 1, &l.Columns)
	text(f, 2, &l.DateOrder)
	text(f, 3, &l.DecimalMark)
	text(f, 4, &l.Currency)
	text(f, 5, &l.Encoding)
}

// BankLayout returns the layout of the last CSV statement with named columns. It is zero if there
// was no such statement.
func (tx *ReadTx) BankLayout() BankLayout {
	return valueOrZero(tx, tableMeta.key().tail(metaBankLayout), "bank layout", bankLayoutFields)
}

// PutBankLayout writes the layout of the last CSV statement with named columns.
func (tx *Tx) PutBankLayout(l BankLayout) {
	tx.set(tableMeta.key().tail(metaBankLayout), writeRow(&l, bankLayoutFields))
}
