package rdap

import "net/http"

// guarded answers requests with the handler. A request that meets a fault of the program costs its client the connection.
func (s *Server) guarded(handler http.Handler) http.Handler {
	answer := func(rw http.ResponseWriter, r *http.Request) (err error) {
		defer s.panics.Catch(&err, "client", r.RemoteAddr)
		handler.ServeHTTP(rw, r)
		return nil
	}
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if answer(rw, r) != nil {
			panic(http.ErrAbortHandler) // this is how net/http is told to close the connection
		}
	})
}
