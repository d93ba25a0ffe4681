package tempoconfig

var RenamedKeys = renamedKeys

// Fate returns the rule of fates.txt for a key, if there is one.
func Fate(key string) (kind, except, reason string) {
	if f := fates()[key]; f != nil {
		return f.kind, f.except, f.reason
	}
	return "", "", ""
}
