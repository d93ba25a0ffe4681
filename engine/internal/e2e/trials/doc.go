// Package trials tests [model.CanStop] on real processes: clusters with random rings and faults, in which every "yes" is put
// to the test.
package trials
