// Package model is a second, simple implementation of the registry's commands. It is written from
// RFC 5730 to 5733, 3915, 5910, 8063, 8334, 8495, 8543, 8544, 8748, 9803 and 9874, and from the
// choices in docs/reference/standards.md. It keeps its data in maps, has no storage or indexes, and
// makes no attempt to be fast. Tests run random commands through the model and through the state
// machine, and compare the results.
package model
