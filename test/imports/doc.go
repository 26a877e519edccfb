// Package imports tests imports from outside. A seeded model of an old registry changes from day to day, is
// written as tables, a workbook, deposits or zone files, and is compared with the export and the zone transfer of real nodes.
//
// Start with story_test.go, which has the rules that must hold.
package imports
