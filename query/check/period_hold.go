package check

// periodHold checks that the hold after a restore and the record of its time exist together. With
// only one of them, periods would lose that time or never end. It also checks the list of lost sales.
func (o *objectCheck) periodHold() {
	open := 0
	want := 0
	for _, f := range o.tx.Freezes() {
		if f.IsAutomatic && f.Until.IsZero() {
			open++
		}
	}
	if o.tx.HoldsPeriods() {
		want = 1
	}
	if o.tx.HasLostSales() != (len(o.tx.LostSales()) > 0) {
		o.problem(MissingReference, "the names that are kept after a restore", "the note that there are some does not match their list")
	}
	if open != want {
		o.problem(MissingReference, "the hold of periods", "it has %d open records of stopped time, not %d", open, want)
	}
}
