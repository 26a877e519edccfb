package store

// taskRepair is the repair of what earlier feature levels left behind.
const taskRepair TaskKind = 120

// IsRepairing reports whether the repair that follows a raise of the feature level is under way.
func (tx *ReadTx) IsRepairing() bool {
	_, found := tx.Task(taskRepair, "")
	return found
}
