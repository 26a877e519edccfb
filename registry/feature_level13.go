package registry

// This file has the rules of feature level 13, which is not released. Each gets a constant: the level
// from which it holds.
