package ringapi

// Disk describes a file system of a process that is full, or will be soon.
type Disk struct {
	// Holds is "wal", "blocks" or "wal and blocks".
	Holds     string `json:"holds"`
	SizeBytes int64  `json:"sizeBytes"`
	FreeBytes int64  `json:"freeBytes"`
	// SecondsLeft is the time until only the reserve is free, at the recent rate. It is 0 if the disk is full.
	SecondsLeft float64 `json:"secondsLeft"`
	// Setting is the key that would keep the disk from filling; "" if it is set already or would not help.
	Setting string `json:"setting,omitempty"`
}
