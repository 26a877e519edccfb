package registry

// HeldForRemoval is the reason recorded for a zone whose publication is paused because its TLD is
// being removed. Other paused zones record the limit that they broke. The value is stored.
const HeldForRemoval = "removal"
