// Package reference writes and checks the generated parts of docs/reference, so that the manual has
// every setting, command and metric, and none that no longer exists. Package internal/settingsdoc
// defines the struct tags with which settings describe themselves.
package reference
