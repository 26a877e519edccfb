// Package undo tests undo from outside. On three real nodes, a mistaken plan and a thief change names among
// honest changes. What EPP has shown after each change says what the registry must show after the undo.
//
// Start with story_test.go. The rules that must hold are in judge_test.go.
package undo
