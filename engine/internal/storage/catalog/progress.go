package catalog

// PollFails reports whether the last poll of the bucket has failed.
func (c *Catalog) PollFails() bool {
	err := c.failed.Load()
	return err != nil && *err != nil
}
