package block

// Column families of clustered blocks. A scan reads a family of many row groups with one request,
// and a trace lookup needs one request for each family, so they are few.
const (
	noFamily = iota
	traceFamily
	filterFamily
	startFamily
	durationFamily
	attributeFamily
)

// maxFamilyAttribute is the largest chunk of an attribute that joins a family. Attributes with few
// values, by which queries filter and group, are smaller.
const maxFamilyAttribute = 24 << 10

// familyOf returns the family of a column chunk of some bytes.
func familyOf(leaf, size int) int {
	switch leaf {
	case ColTraceID, ColTraceStart, ColTraceDuration, ColRootName, ColRootService:
		return traceFamily
	case ColNestedParent, ColName, ColKind, ColStatus, ColStatusMessage, ColResource, ColScope:
		return filterFamily
	case ColStartOffset:
		return startFamily
	case ColDuration:
		return durationFamily
	}
	if leaf >= FixedColumns && size <= maxFamilyAttribute {
		return attributeFamily
	}
	return noFamily
}
