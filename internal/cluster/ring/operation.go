package ring

// Operation selects the instances that an action may use: bit s is set if state
// s is healthy for it, bit 16+s if an instance in state s enlarges the replica
// set, so that another one replaces it.
type Operation uint32

// dskit's operations.
const (
	// Write needs ACTIVE instances and replaces all others.
	Write = Operation(1<<Active | (1<<Leaving|1<<Pending|1<<Joining|1<<Left)<<16)
	// WriteNoExtend needs ACTIVE instances and replaces none.
	WriteNoExtend = Operation(1 << Active)
	// Read also accepts PENDING and LEAVING instances, and replaces PENDING,
	// JOINING and LEFT ones.
	Read = Operation(1<<Active | 1<<Pending | 1<<Leaving | (1<<Pending|1<<Joining|1<<Left)<<16)
	// Reporting accepts every state.
	Reporting = Operation(0xffff)
)

func stateBit(s State) Operation {
	if uint32(s) > 15 {
		return 0
	}
	return 1 << s
}

// Accepts reports whether state s is healthy for the operation.
func (op Operation) Accepts(s State) bool { return op&stateBit(s) != 0 }

// Extends reports whether an instance in state s enlarges the replica set.
func (op Operation) Extends(s State) bool { return op>>16&stateBit(s) != 0 }
