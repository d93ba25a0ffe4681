package assembly

// Ready returns nil if the process accepts requests, and otherwise the reason that its path /ready gives.
func (e *Engine) Ready() error { return e.ready.err() }

// Addr returns the address of a listener by its name in [Engine.ReadyLine], or "" if there is no such listener.
func (e *Engine) Addr(listener string) string {
	for _, f := range e.facts() {
		if f.Name == listener && f.Name != "target" && f.Name != "data" {
			return f.Value
		}
	}
	return ""
}
