package node

import (
	"fmt"
	"net"
	"path/filepath"
	"reflect"
	"strings"
)

// eachText calls visit for each string in a table of the configuration, including the strings in
// lists and nested tables. It passes the key and the struct tag of the string's field.
func eachText(table reflect.Value, prefix string, visit func(key string, tag reflect.StructTag, text *string)) {
	for i := range table.NumField() {
		tag, values := table.Type().Field(i).Tag, []reflect.Value{table.Field(i)}
		name, _, _ := strings.Cut(tag.Get("toml"), ",")
		if name == "" {
			continue
		}
		if list := values[0]; list.Kind() == reflect.Slice {
			values = nil
			for j := range list.Len() {
				values = append(values, list.Index(j))
			}
		}
		for _, value := range values {
			if text, isText := value.Addr().Interface().(*string); isText {
				visit(prefix+name, tag, text)
			} else if value.Kind() == reflect.Struct {
				eachText(value, prefix+name+".", visit)
			}
		}
	}
}

// resolvePaths resolves the relative file names in the configuration against dir.
func (c *Config) resolvePaths(dir string) {
	eachText(reflect.ValueOf(c).Elem(), "", func(_ string, tag reflect.StructTag, text *string) {
		if tag.Get("is") == "file" && *text != "" && !filepath.IsAbs(*text) {
			*text = filepath.Join(dir, *text)
		}
	})
}

// RelativeFiles returns the files and directories that the configuration names by a relative path, by key.
func (c *Config) RelativeFiles() map[string][]string {
	files := map[string][]string{}
	eachText(reflect.ValueOf(c).Elem(), "", func(key string, tag reflect.StructTag, text *string) {
		if tag.Get("is") == "file" && *text != "" && !filepath.IsAbs(*text) {
			files[key] = append(files[key], *text)
		}
	})
	return files
}

// validateTexts checks that the required keys are set and that addresses have the form host:port.
func (c *Config) validateTexts() error {
	var missing, errs error
	eachText(reflect.ValueOf(c).Elem(), "", func(key string, tag reflect.StructTag, text *string) {
		if *text == "" {
			if missing == nil && tag.Get("required") != "" {
				missing = fmt.Errorf("key %q is required", key)
			}
			return
		}
		if _, port, err := net.SplitHostPort(*text); errs == nil && tag.Get("is") == "address" && (err != nil || port == "") {
			errs = fmt.Errorf("key %q: %q is not host:port", key, *text)
		}
	})
	if missing != nil {
		return missing
	}
	return errs
}
