package store

import "cadastre/registry"

// tableCaseOfName leads from a name to its cases, open or closed, from registry.LevelConfirmedErasure on.
const tableCaseOfName table = 0x6d // name, id

// TaskCasesOfNames adds the cases from before registry.LevelConfirmedErasure to tableCaseOfName.
// Its cursor is a key of tableCaseName, without the table.
const TaskCasesOfNames TaskKind = 84

// casesOfNamesStep bounds the rows that one tick indexes.
const casesOfNamesStep = 1000

func caseOfNameRow(name, id string) key { return tableCaseOfName.key().str(name).tail(id) }

// BeginCasesOfNames indexes the cases that exist. In a small registry that is done at once.
func (tx *Tx) BeginCasesOfNames() {
	tx.PutTask(TaskCasesOfNames, "", "")
	tx.BackfillCasesOfNames()
}

// BackfillCasesOfNames indexes further names of cases.
func (tx *Tx) BackfillCasesOfNames() {
	cursor, found := tx.Task(TaskCasesOfNames, "")
	if !found {
		return
	}
	budget := casesOfNamesStep
	next, isDone := tx.walkRows(tableCaseName.key(), cursor, &budget, func(rest, _ []byte) bool {
		id, name := cutKey("name of a case", rest)
		tx.set(caseOfNameRow(name, id), nil)
		return true
	})
	if isDone {
		tx.EndTask(TaskCasesOfNames, "")
	} else {
		tx.PutTask(TaskCasesOfNames, "", next)
	}
}

// partsOfCasesOf returns the parts to search in the cases about a name. It returns nil for a search
// that reads all cases anyway.
func (s *search) partsOfCasesOf(name string) (parts []searchPart) {
	if (s.isWide && !s.isFollower) || s.level < registry.LevelConfirmedErasure {
		return nil
	}
	s.tx.scan(tableCaseOfName.key().str(name), nil, func(id, _ []byte) bool {
		if file, found := s.tx.CaseFile(string(id)); found {
			parts = append(parts, s.partsOfCase(file)...)
		}
		return true
	})
	return parts
}
