package node

import (
	"cmp"
	"reflect"
	"strings"
)

// reload reads the configuration file again and applies the changes that a running node can apply.
// It logs the changed keys that need a restart. running is the configuration in force, and is
// updated.
func (n *node) reload(running *Config) {
	next, err := LoadConfig(running.file)
	var apply func()
	if err == nil {
		apply, err = n.prepare(next)
	}
	if err != nil {
		n.logger.Error("the configuration is wrong, so nothing was changed; the node would not start with this file", "error", err)
		return
	}
	was := n.level.Level()
	apply()
	// Log the result at the more verbose of the old and the new level, so that whoever changed the
	// level sees that it was done.
	defer n.level.Set(n.level.Level())
	n.level.Set(min(was, n.level.Level()))
	changed, waiting := takeOver(reflect.ValueOf(running).Elem(), reflect.ValueOf(next).Elem(), "", false)
	attrs := []any{"file", running.file, "changed", strings.Join(changed, " ")}
	switch {
	case len(waiting) > 0:
		n.logger.Warn("the configuration was read again, but for some keys restart the node to use it", append(attrs, "needs_restart", strings.Join(waiting, " "))...)
	case len(changed) > 0:
		n.logger.Info("the configuration was read again", attrs...)
	default:
		n.logger.Info("the configuration is the one in use", "file", running.file)
	}
}

// prepare checks that the parts of the node accept a configuration, and returns a function that
// applies it and cannot fail. The files of TSIG keys are read again, because they may have changed
// even if the configuration has not.
func (n *node) prepare(next *Config) (apply func(), err error) {
	level, err := next.Log.level()
	if err != nil {
		return nil, err
	}
	applyDNS := func() {}
	if n.dns != nil {
		transfers, err := transferConfig(&next.DNS, n.store)
		if err != nil {
			return nil, err
		}
		if applyDNS, err = n.dns.Prepare(next.DNS.limit(), *transfers); err != nil {
			return nil, err
		}
	}
	return func() {
		n.level.Set(level)
		n.raft.SetLowWater(next.Disk.lowWaterBytes())
		n.fetcher.SetRate(next.Seed.receiveBytes())
		n.server.SetPlacement(next.placement())
		n.server.SetSeedRate(next.Seed.sendBytes())
		if n.whois != nil {
			n.whois.SetLimit(next.WHOIS.RateLimit.limit())
		}
		if n.rdap != nil {
			n.rdap.SetLimit(next.RDAP.RateLimit.limit())
		}
		if next.Mail.isOn() { // switching mail on or off changes mail.from too, which needs a restart
			n.mailTransport.Set(next.Mail.transport())
		}
		applyDNS()
		hasNewMonitor := next.Monitor != n.reloadedConfig().Monitor
		n.reloaded.Store(next)
		if hasNewMonitor {
			n.heartbeat.callSoon()
		}
	}, nil
}

// reloadedConfig returns the configuration that the node has read last. Only the keys with the tag reload are in force.
func (n *node) reloadedConfig() *Config { return cmp.Or(n.reloaded.Load(), n.cfg) }

// takeOver compares two configurations, and copies into running the changed values that a running
// node can apply. It returns their keys as changed, and the keys of the other differing values as
// waiting. inPlace says that all keys of this table can be applied.
func takeOver(running, next reflect.Value, prefix string, inPlace bool) (changed, waiting []string) {
	for i := range running.NumField() {
		tag := running.Type().Field(i).Tag
		inPlace := inPlace || tag.Get("reload") != ""
		name, _, _ := strings.Cut(tag.Get("toml"), ",")
		if name == "" {
			continue
		}
		now := running.Field(i)
		then := next.Field(i)
		key := prefix + name
		if now.Kind() == reflect.Struct {
			c, w := takeOver(now, then, key+".", inPlace)
			changed = append(changed, c...)
			waiting = append(waiting, w...)
			continue
		}
		isEmpty := now.Kind() == reflect.Slice && now.Len() == 0 && then.Len() == 0 // absent, or []
		switch {
		case isEmpty || reflect.DeepEqual(now.Interface(), then.Interface()):
		case inPlace:
			now.Set(then)
			changed = append(changed, key)
		default:
			waiting = append(waiting, key)
		}
	}
	return changed, waiting
}
