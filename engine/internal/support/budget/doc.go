// Package budget limits the memory of queries.
//
// [Bounds.Begin] creates the [Budget] of a query. The evaluation takes its memory from the budget of its context, see
// [FromContext], before it allocates what grows with the data. [LimitError] and [BusyError] say which limit was exceeded.
// What cannot be divided waits for room instead, see [Decode].
package budget
