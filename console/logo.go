package console

import (
	"fmt"
	"net/http"

	"cadastre/store"
)

// logoAddress returns the URL of the logo from the registry's invoices, or "" if there is none. The
// URL changes with the settings, so that browsers can cache the file.
func logoAddress(tx *store.ReadTx) string {
	if settings, found := tx.BillingSettings(0); found && len(settings.Logo) > 0 {
		return fmt.Sprint("/logo/", settings.Revision)
	}
	return ""
}

// serveLogo serves the logo. It needs no login, like the other files that pages load.
func (s *Server) serveLogo(w http.ResponseWriter, r *http.Request) {
	var logo []byte
	_ = s.cfg.State.View(func(tx *store.ReadTx) error { // fails only while the node shuts down
		if r.URL.Path == logoAddress(tx) {
			settings, _ := tx.BillingSettings(0)
			logo = settings.Logo
		}
		return nil
	})
	if logo == nil {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Content-Type", http.DetectContentType(logo)) // the state takes only PNG and JPEG
	w.Header().Set("Cache-Control", "max-age=86400")
	_, _ = w.Write(logo) // a browser that has left needs no answer
}
