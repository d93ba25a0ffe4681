package block

// cacheOtherFormat stands for the values of a block in another format among the columns of a cache key.
const cacheOtherFormat = -1 << 20

// Remember keeps a value of a row group of a block that another package reads, as long as the cache has space.
func (c *Cache) Remember(block ID, group int, key string, value any, size int64) {
	c.put(cacheKey{block, group, cacheOtherFormat, key}, value, size+int64(len(key)))
}

// CanRemember returns false for a size that Remember never keeps.
func (c *Cache) CanRemember(size int64) bool { return size <= c.limit/largestShare }

// Recall returns the value that Remember kept, or nil.
func (c *Cache) Recall(block ID, group int, key string) any {
	return c.get(cacheKey{block, group, cacheOtherFormat, key})
}

// RememberResult is Remember for the result of a query, which stays longer than decoded values.
func (c *Cache) RememberResult(block ID, group int, key string, value any, size int64) {
	c.put(cacheKey{block, group, cacheResult, key}, value, size+int64(len(key)))
}

// RecallResult returns the value that RememberResult kept, or nil.
func (c *Cache) RecallResult(block ID, group int, key string) any {
	return c.get(cacheKey{block, group, cacheResult, key})
}
