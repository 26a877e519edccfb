package node

import (
	"cadastre/console/portal"
	"cadastre/query/texts"
)

// usableLook returns the appearance settings of [portal] for the lookup page, without a logo or
// texts that cannot be used. Only the site itself refuses to start without those files: a node that
// serves only RDAP may share its configuration with other nodes, and lack the files.
func (n *node) usableLook() portal.Look {
	look := *n.cfg.Portal.look()
	if err := (&portal.Look{LogoFile: look.LogoFile}).Check(); err != nil {
		n.logger.Warn("the lookup page has no logo", "error", err)
		look.LogoFile = ""
	}
	if err := look.Check(); err != nil {
		n.logger.Warn("the lookup page uses the built-in texts", "error", err)
		look.TextDir = ""
		if look.Check() != nil {
			look.Language = texts.English
			if len(look.Languages) > 0 {
				look.Languages = []string{texts.English}
			}
		}
	}
	return look
}

// usableTexts returns the catalogue of texts for mail and the console. It falls back to the
// built-in texts if the operator's files cannot be loaded.
func (n *node) usableTexts() texts.Catalogue {
	catalogue, err := texts.Load(n.cfg.Portal.TextDir)
	if err != nil {
		n.logger.Warn("registrants get the built-in texts", "error", err)
		catalogue, _ = texts.Load("") // A test makes sure that the built-in texts load.
	}
	return catalogue
}

// lookupPages returns the part of the site that the RDAP service shows.
func (n *node) lookupPages() (*portal.Server, error) {
	return portal.New(portal.Config{
		Look: n.usableLook(), SiteURL: n.cfg.Portal.BaseURL, State: n.store, Logger: n.logger.With("service", "rdap"), Panics: n.panics,
	})
}
