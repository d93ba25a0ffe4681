package trace

// Copier is a [Visitor] that adds the spans it visits to a builder.
type Copier struct{ Out Builder }

// Resource implements Visitor.
func (c *Copier) Resource(g *Group) error {
	c.Out.SetResource(g)
	return nil
}

// Scope implements Visitor.
func (c *Copier) Scope(g *Group) error {
	c.Out.SetScope(g)
	return nil
}

// Span implements Visitor.
func (c *Copier) Span(raw []byte) error {
	_, err := c.Out.Add(raw)
	return err
}
