package registry

// This file has the rules of feature level 8, which is not released. Each gets a constant: the level
// from which it holds.

// LevelReversalNeedsRequest refuses to reverse a direct customer's payment once her request is forgotten.
// Before, the money went to the house registrar's account, where it was nobody's.
const LevelReversalNeedsRequest uint32 = 8
