package tracks

import (
	"math"
	"slices"
	"strconv"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// Spot is the place of some keys in a picture. The zero value is no place.
type Spot struct {
	position int // in the order of the drawing, counted from 1
}

// SpotOfKey returns the place of a key in the picture of an instance ring.
func (p *Picture) SpotOfKey(key uint32) Spot {
	if p.groupOf == nil {
		return Spot{}
	}
	return Spot{slices.Index(p.order, int32(p.groupOf(key))) + 1}
}

// SpotOfPartition returns the place of a partition in the picture of its ring.
func (p *Picture) SpotOfPartition(id int32) Spot {
	return Spot{1 + slices.IndexFunc(p.order, func(g int32) bool {
		return p.partitions != nil && p.partitions.Partitions[p.groups[g].partition].ID == id
	})}
}

// Raster is a picture in columns of equal width: the cells of a straight band, or the steps around a circle.
type Raster struct {
	*Picture
	Columns []Column
	// Mark is the column of the spot, or -1.
	Mark int
}

// Column is one angle of a picture.
type Column struct {
	// Holders has an index into Picture.Holders for each track, or NoHolder.
	Holders []int32
	Section *Section

	group int32
}

// Raster cuts the picture into n columns. Each section gets at least least of them, however few keys it has, because
// one range without a quorum fails every query. Apart from that, its columns are its share, rounded at both ends. The
// column of the spot has exactly the holders of the spot.
func (p *Picture) Raster(n, least int, spot Spot) *Raster {
	r := &Raster{Picture: p, Columns: make([]Column, 0, max(n, 0)), Mark: -1}
	least = max(min(least, n/len(p.Sections)), 1)
	var before uint64
	for i := range p.Sections {
		s, from := &p.Sections[i], len(r.Columns)
		to := int(math.Round(float64(before+s.Keys) / keySpace * float64(n)))
		to = min(max(to, from+least), n-least*(len(p.Sections)-1-i))
		column := func(position int) Column {
			g := p.order[position]
			return Column{Holders: p.holdersOf(int(g), nil), Section: s, group: g}
		}
		for x := range to - from {
			key := before + s.Keys*uint64(2*x+1)/uint64(2*(to-from))
			position, _ := slices.BinarySearch(p.ends, key+1)
			r.Columns = append(r.Columns, column(position))
		}
		if at := spot.position - 1; at >= 0 && to > from && p.ends[at] > before && p.ends[at] <= before+s.Keys {
			middle := p.ends[at] - (p.groups[p.order[at]].keys+1)/2
			r.Mark = from + int((middle-before)*uint64(to-from)/s.Keys)
			r.Columns[r.Mark] = column(at)
		}
		before += s.Keys
	}
	return r
}

// Arc is a run of columns of one track with the same holder.
type Arc struct {
	From, To int
	Holder   int32
	// Shade is a number below [Shades] that differs from the shades of its neighbors.
	Shade int
}

// Shades is the number of shades of a color that tell neighbors apart.
const Shades = 3

// mostShaded is the number of holders of a track up to which they are told apart. More would look like noise.
const mostShaded = 12

// Arcs returns the arcs of a track.
func (r *Raster) Arcs(track int) (arcs []Arc) {
	for x, c := range r.Columns {
		h, last := c.Holders[track], len(arcs)-1
		if last >= 0 && arcs[last].Holder == h {
			arcs[last].To++
			continue
		}
		arc := Arc{From: x, To: x + 1, Holder: h}
		if h != NoHolder && !r.Crowded() {
			arc.Shade = r.Holders[h].Rank % Shades
			if last >= 0 && !r.IsGap(arcs[last].Holder) && arcs[last].Shade == arc.Shade {
				arc.Shade = (arc.Shade + 1) % Shades
			}
		}
		arcs = append(arcs, arc)
	}
	if last := len(arcs) - 1; last > 0 && !r.Crowded() && arcs[last].Holder != arcs[0].Holder && !r.IsGap(arcs[0].Holder) {
		for arcs[last].Shade == arcs[0].Shade || arcs[last].Shade == arcs[last-1].Shade { // in a circle they meet
			arcs[last].Shade = (arcs[last].Shade + 1) % Shades
		}
	}
	return arcs
}

// Crowded reports whether the picture has too many holders to tell them apart.
func (p *Picture) Crowded() bool { return len(p.Holders) > mostShaded*p.width }

// Gap is a run of columns of one track without a healthy copy.
type Gap struct {
	From, To int
	// Holder is the first one. Trouble is its trouble, and None if the holder is NoHolder.
	Holder  int32
	Trouble Trouble
	// Names describe it, the longest first. A drawing takes the first one that fits.
	Names []string
}

// Gaps returns the gaps of a track. Neighbors with the same trouble are one gap, such as a whole zone.
func (r *Raster) Gaps(track int) (gaps []Gap) {
	var several []bool
	for _, arc := range r.Arcs(track) {
		gap, last := Gap{From: arc.From, To: arc.To, Holder: arc.Holder}, len(gaps)-1
		if arc.Holder != NoHolder {
			gap.Trouble = r.Holders[arc.Holder].Trouble
		}
		switch {
		case !r.IsGap(arc.Holder):
		case last >= 0 && gaps[last].To == gap.From && gaps[last].Trouble == gap.Trouble:
			gaps[last].To, several[last] = gap.To, true
		default:
			gaps, several = append(gaps, gap), append(several, false)
		}
	}
	for n := range gaps {
		gaps[n].Names = r.namesOf(track, &gaps[n], several[n])
	}
	return gaps
}

func (r *Raster) namesOf(track int, gap *Gap, several bool) []string {
	if gap.Holder == NoHolder {
		return []string{"no instance", "none"}
	}
	h := &r.Holders[gap.Holder]
	state := h.predicate(false)
	if !several {
		return []string{h.ID + " " + state, h.Short + " " + state, h.Short}
	}
	state = h.predicate(true)
	if zone, _ := r.ZoneOf(track); r.emptyTracks()&(1<<track) != 0 && !slices.ContainsFunc(r.Holders,
		func(o Holder) bool { return o.Zone == zone && o.Trouble == None }) {
		return []string{r.Tracks[track] + " " + h.predicate(false), r.Tracks[track]}
	}
	var names []string
	for _, c := range r.Columns[gap.From:gap.To] {
		if short := r.Holders[c.Holders[track]].Short; !slices.Contains(names, short) {
			names = append(names, short)
		}
	}
	if r.Crowded() { // some may be too thin for a column
		return []string{"several " + state, "several"}
	}
	return []string{humanize.List(names, 4) + " " + state, humanize.List(names, 4), "several"}
}

// Stripe is a run of columns whose keys have the same number of healthy copies and the same verdict.
type Stripe struct {
	From, To int
	Verdict  model.Verdict
	// Names describe it, the longest first.
	Names []string
}

// Stripes returns the scale of the picture, as in "33 %: 2 copies".
func (r *Raster) Stripes() (stripes []Stripe) {
	for x := 0; x < len(r.Columns); {
		first := r.Columns[x].Section
		stripe, percent := Stripe{From: x, Verdict: r.Verdict(first)}, 0.0
		for ; x < len(r.Columns); x++ {
			s := r.Columns[x].Section
			if s.Healthy != first.Healthy || r.Verdict(s) != stripe.Verdict {
				break
			}
			if x == stripe.From || s != r.Columns[x-1].Section {
				percent += s.Percent()
			}
		}
		share, copies := humanize.Spaced(humanize.WholePercent(percent)), strconv.Itoa(first.Healthy)+" copies"
		if first.Healthy == 1 {
			copies = "1 copy"
		}
		stripe.To, stripe.Names = x, []string{share + " of keys: " + copies, share + ": " + copies, share}
		if stripe.Verdict == model.Critical {
			stripe.Names = []string{share + " of keys: no quorum", share + ": no quorum", share}
		}
		stripes = append(stripes, stripe)
	}
	return stripes
}

// Partition is a run of columns with the keys of one partition.
type Partition struct {
	From, To int
	*model.Partition
}

// Partitions returns the partitions that have a column; none in the picture of an instance ring.
func (r *Raster) Partitions() (out []Partition) {
	for x := 0; r.partitions != nil && x < len(r.Columns); x++ {
		if g := r.Columns[x].group; x == 0 || g != r.Columns[x-1].group {
			out = append(out, Partition{From: x, Partition: &r.partitions.Partitions[r.groups[g].partition]})
		}
		out[len(out)-1].To = x + 1
	}
	return out
}

// OfPartitionRing reports whether the picture shows partitions.
func (p *Picture) OfPartitionRing() bool { return p.partitions != nil }
