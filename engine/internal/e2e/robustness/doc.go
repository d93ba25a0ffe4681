// Package robustness tests whole clusters of the real components in virtual time. It contains tests only.
//
// A history is a list of things that happen to a cluster, such as "crash n1 n2" or "backup". The test plays it against
// processes that package assembly has built, with ringctl's client as the operator. Only the clock, the network and
// the bucket are simulated. Meanwhile users send spans and query them, and one small model judges what they see.
//
// Read the files in this order:
//
//   - model_test.go says which spans a result must have, and which it may have.
//   - promises_test.go says when a request must succeed, and when the headline must admit a failure.
//   - steps_test.go lists the steps of a history, and generate_test.go combines them at random.
//   - faults_test.go shows that the histories find deliberate faults of the product.
//
// docs/robustness.md explains how to run the test, and how to study a failure.
package robustness
