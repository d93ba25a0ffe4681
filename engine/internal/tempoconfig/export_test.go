package tempoconfig

var RenamedKeys, IgnoredKeys = renamedKeys, ignoredKeys

func (g keyGroups) Keys() (keys []string) {
	for _, group := range g {
		keys = append(keys, group.keys)
	}
	return keys
}
