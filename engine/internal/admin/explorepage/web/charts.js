// Lets the pointer and the keyboard read the cells of a chart, and select some of them for a comparison.

/** @typedef {{from: number, step: number, readouts: string[], bounds?: string[], counts?: number[][]}} Grid */
/** @typedef {{x: number, y: number}} Cell */
/** @typedef {{left: number, right: number, top: number, bottom: number}} Box right and bottom are exclusive */

/** @type {Record<string, [number, number]>} */
const MOVES = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

/**
 * Returns the address that compares the spans in a box with the others.
 * @param {HTMLElement} plot
 * @param {Grid} grid
 * @param {Box} box
 */
function comparison(plot, { from, step, bounds = [] }, box) {
  const params = new URLSearchParams(plot.dataset.link);
  const start = from + box.left * step;
  const end = from + box.right * step;
  if (box.top > 0) params.set('faster', bounds[box.top]);
  if (box.bottom < bounds.length - 1) params.set('slower', bounds[box.bottom]);
  params.set('from', String(start));
  params.set('to', String(end));
  if (plot.dataset.selects !== 'range' && !params.has('faster') && !params.has('slower')) {
    // All spans of that time are selected, so the others are those before it, of at least as long a time.
    params.set('at', String(start));
    params.set('from', String(Math.min(from, 2 * start - end)));
  } else if (from < start) {
    params.set('earlier', String(from)); // for the case that the box has all spans of its time
  }
  return `?${params}`;
}

/** @param {HTMLElement} plot */
function activate(plot) {
  /** @param {string} selector */
  const part = (selector) => /** @type {HTMLElement} */ (plot.querySelector(selector));
  /** @type {Grid} */
  const grid = JSON.parse(part('script').textContent ?? '');
  const [brush, readout] = [part('.brush'), part('.readout')];
  const [columns, rows] = [grid.readouts.length, grid.bounds ? grid.bounds.length - 1 : 1];
  /** @type {Cell} */
  let cursor = { x: columns - 1, y: 0 };
  /** @type {Cell | null} the corner at which the selection began */
  let anchor = null;

  /** @type {(x: number, y: number) => Cell} */
  const cell = (x, y) => ({ x: Math.max(0, Math.min(columns - 1, x)), y: Math.max(0, Math.min(rows - 1, y)) });

  /** @param {PointerEvent} event */
  function cellAt(event) {
    const { left, top, width, height } = plot.getBoundingClientRect();
    return cell(Math.floor(((event.clientX - left) / width) * columns), Math.floor(((event.clientY - top) / height) * rows));
  }

  /** @returns {Box} */
  function box() {
    const { x, y } = anchor ?? cursor;
    return { left: Math.min(x, cursor.x), right: Math.max(x, cursor.x) + 1, top: Math.min(y, cursor.y), bottom: Math.max(y, cursor.y) + 1 };
  }

  function draw() {
    const { left, right, top, bottom } = box();
    const insets = [top / rows, 1 - right / columns, 1 - bottom / rows, left / columns];
    brush.style.inset = insets.map((share) => `${100 * share}%`).join(' ');
    let text = grid.readouts[cursor.x];
    if (grid.bounds && grid.counts) {
      text += `\n${grid.bounds[cursor.y + 1]} to ${grid.bounds[cursor.y]}\nspans: ${grid.counts[cursor.y][cursor.x]}`;
    }
    readout.textContent = text;
    const isLeft = cursor.x < columns / 2;
    readout.style.left = isLeft ? `${(100 * (cursor.x + 1)) / columns}%` : '';
    readout.style.right = isLeft ? '' : `${100 - (100 * cursor.x) / columns}%`;
    brush.hidden = readout.hidden = false;
  }

  function clear() {
    anchor = null;
    brush.hidden = readout.hidden = true;
  }

  function compare() {
    if (plot.dataset.selects) document.dispatchEvent(new CustomEvent('go', { detail: comparison(plot, grid, box()) }));
  }

  plot.onpointerdown = (event) => {
    if (event.button !== 0 || !plot.dataset.selects) return;
    anchor = cursor = cellAt(event);
    plot.setPointerCapture(event.pointerId);
  };
  plot.onpointermove = (event) => {
    cursor = cellAt(event);
    draw();
  };
  plot.onpointerup = () => {
    if (anchor && (anchor.x !== cursor.x || anchor.y !== cursor.y)) compare();
    anchor = null;
  };
  plot.onpointerleave = plot.onpointercancel = plot.onblur = clear;
  plot.onfocus = draw;
  plot.onkeydown = (event) => {
    if (event.key === 'Enter') compare();
    if (event.key === 'Escape') clear();
    const move = MOVES[event.key];
    if (!move || event.altKey || event.metaKey) return;
    event.preventDefault();
    anchor = event.shiftKey ? (anchor ?? cursor) : null;
    cursor = cell(cursor.x + move[0], cursor.y + move[1]);
    draw();
  };
}

document.addEventListener('view', () => {
  for (const plot of document.querySelectorAll('.plot')) activate(/** @type {HTMLElement} */ (plot));
});
