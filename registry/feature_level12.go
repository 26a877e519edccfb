package registry

// This file has the rules of feature level 12, which is not released. Each gets a constant: the level
// from which it holds.
