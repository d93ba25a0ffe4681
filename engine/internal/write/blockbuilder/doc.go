// Package blockbuilder writes the spans of the span log into blocks.
//
// Start with New and Run. Every second a builder looks for partitions with spans that are in no block. It builds those that
// the ring of block-builders assigns to it, one section after the other: read the section, write one block per tenant,
// upload them, commit the offset of the next section.
//
// Sections and block IDs follow from the log alone (package spanlog). If a builder dies, another one repeats the section and
// replaces its blocks with equal ones. Two builders that work on one partition for a moment do no harm either.
//
// # Open sections
//
// While a block-builder waits for the end of a long section, it reads and discards the records as they arrive. In this
// way it notices when the section is full. It then reads the records a second time to build the blocks. While it waits,
// it commits the same offset again every 30 s. The block-builder's lag is normally the age of its next record. During
// the wait, the lag counts only the time since the latest commit. So a waiting block-builder does not look stuck.
package blockbuilder
