package migration

import (
	"encoding/csv"
	"errors"
	"io"
	"slices"
	"strings"

	"cadastre/internal/workbook"
	"cadastre/registry"
)

// This file finds the sheet of domains in a workbook whose sheet is not named.

// headingLines is among how many first rows of a sheet its headings may stand.
const headingLines = 20

// sheetGlance is what shows whether a sheet may be one of domains.
type sheetGlance struct {
	// hasNames is set if a cell has a name below a level of this registry, or the sheet cannot be read.
	hasNames bool
	// firstRows has those above the first name that could be headings, each as one text.
	firstRows []string
}

// openSheet takes for the domains the only sheet that may have them, if none is named.
func (m *importer) openSheet(p tablePart) (*workbook.Sheet, error) {
	if p.kind != registry.KindDomain || p.sheet != "" {
		return workbook.Open(m.ctx, p.file, p.sheet, m.Dir)
	}
	sheet, err := workbook.Open(m.ctx, p.file, m.domainSheet, m.Dir)
	several, isSeveral := errors.AsType[*workbook.SeveralSheetsError](err)
	if !isSeveral {
		return sheet, err
	}
	candidates, others := m.divideSheets(p.file, several.Names)
	if len(candidates) != 1 {
		return nil, err
	}
	m.domainSheet = candidates[0]
	m.askToDecide(nil, "%s: only the sheet %q has domain names, so these are left out: %s", p.file, m.domainSheet, quotedList(others))
	return workbook.Open(m.ctx, p.file, m.domainSheet, m.Dir)
}

// divideSheets returns those that have domain names or the headings of such a sheet, and the others.
func (m *importer) divideSheets(file string, names []string) (candidates, others []string) {
	var glances []sheetGlance
	var headings []string
	for _, name := range names {
		glance := m.glanceAt(file, name)
		glances = append(glances, glance)
		if glance.hasNames {
			headings = append(headings, glance.firstRows...)
		}
	}
	for i, glance := range glances {
		hasHeadings := slices.ContainsFunc(glance.firstRows, func(row string) bool { return slices.Contains(headings, row) })
		if glance.hasNames || hasHeadings {
			candidates = append(candidates, names[i])
		} else {
			others = append(others, names[i])
		}
	}
	return candidates, others
}

func (m *importer) glanceAt(file, name string) (glance sheetGlance) {
	sheet, err := workbook.Open(m.ctx, file, name, m.Dir)
	if err != nil {
		return sheetGlance{hasNames: true}
	}
	defer func() { _ = sheet.Close() }() // only read
	isName := func(cell string) bool {
		cell = strings.TrimSpace(cell)
		return !strings.ContainsAny(cell, "@/ ") && m.isUnderOurTLD(cell) && !m.isLevel(cell)
	}
	rows := csv.NewReader(sheet)
	for m.failed() == nil {
		cells, err := rows.Read()
		if errors.Is(err, io.EOF) {
			return glance
		}
		if err != nil || slices.ContainsFunc(cells, isName) {
			break
		}
		if countFilled(cells) > 1 && len(glance.firstRows) < headingLines {
			glance.firstRows = append(glance.firstRows, normalizeWord(strings.Join(cells, "")))
		}
	}
	glance.hasNames = true
	return glance
}
