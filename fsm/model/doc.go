// Package model is a second, plain description of what the registry's commands do, written from RFC
// 5730 to 5733, 3915, 5910, 8063, 8334, 8495, 8543, 8544, 8748, 9803 and 9874 and from what
// docs/reference/standards.md chooses, over maps, without storage, indexes or speed. Tests run
// random commands through it and through the state machine and compare.
package model
