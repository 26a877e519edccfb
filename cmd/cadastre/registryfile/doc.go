// Package registryfile reads and writes registry.toml, which describes a new registry: its policy,
// billing settings and node settings, and the addresses of its nodes. Start with file.go. The
// command "init", which writes such a file, is in init.go.
package registryfile
