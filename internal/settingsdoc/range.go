// Package settingsdoc defines the tags with which a setting describes itself in the struct that
// holds it. Package test/reference makes the reference of settings from them:
//
//	toml      its key
//	doc       its description, in whole sentences
//	required  "yes" if it cannot be left out
//	is        what a text holds: file, address, amount or time
//	range     its allowed values in words; without it, max is the largest number
//	default   the value of an omitted key, if that is not the value in the struct
//	zero      the value that 0 stands for
//	omitted   what an omitted key means, in words
//	reload    "yes" if a running node applies a change; a table passes this on to its keys
package settingsdoc

import "reflect"

// Range returns the allowed values of a setting in words, or "" if its type is the only limit.
func Range(setting reflect.StructTag) string {
	if largest := setting.Get("max"); largest != "" && setting.Get("range") == "" {
		return "0 to " + largest
	}
	return setting.Get("range")
}
