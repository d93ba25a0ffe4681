// Draws the spans of a trace. Only the rows in sight exist as elements, so the size of a trace does not slow scrolling.
// Text from spans only ever becomes text nodes. The types are those of waterfall.go.

/** @typedef {[string, string][]} Fields */
/**
 * @typedef {{id: string, service: string, color: string, name: string, kind: string, status: string, message?: string,
 *   scope?: string, depth: number, parent: number, end: number, errorsBelow?: number, offset: number, duration: number,
 *   critical: number, onPath?: boolean, segments?: {From: number, To: number}[], resource: number, attributes?: Fields,
 *   failed?: boolean, busy?: number, label?: string, skew?: number,
 *   events?: {name: string, offset: number, attributes: Fields}[],
 *   links?: {trace: string, span: string, attributes: Fields}[]}} Span
 */
/** @typedef {{end: number, text: string, label?: string, offset: number, duration: number, busy: number}} Run */
/**
 * @typedef {{id: string, start: number, duration: number, spans: Span[], resources: Fields[],
 *   runs: Record<number, Run>, logsUrl?: string}} Trace
 */

const ROW_HEIGHT = 26; // as in page.css
const SPARE_ROWS = 15;
const LOG_MARGIN_MS = 60_000; // logs are often stamped when they are collected

/** @param {string} id */
const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** @type {(tag: string, className: string, ...children: (Node | string)[]) => HTMLElement} */
function element(tag, className, ...children) {
  const created = document.createElement(tag);
  created.className = className;
  created.append(...children);
  return created;
}

/** @param {number} nanoseconds */
function duration(nanoseconds) {
  /** @type {[number, string][]} */
  const units = [[3600e9, 'h'], [60e9, 'min'], [1e9, 's'], [1e6, 'ms'], [1e3, 'us']];
  const [size, name] = units.find(([size]) => Math.abs(nanoseconds) >= size * 0.9995) ?? [1, 'ns'];
  const value = nanoseconds / size;
  return nanoseconds === 0 ? '0' : (Math.abs(value) < 999 ? value.toPrecision(3) : value.toFixed()) + name;
}

/** @type {(text: string, base: string | undefined, changes: Record<string, string>) => HTMLElement} */
function link(text, base, changes) {
  const a = element('a', '', text);
  a.setAttribute('href', `?${new URLSearchParams({ ...Object.fromEntries(new URLSearchParams(base)), ...changes })}`);
  return a;
}

/** @type {(label: string, text: string) => HTMLElement} */
function copyButton(label, text) {
  const button = element('button', 'copy', label);
  button.dataset.copy = text;
  return button;
}

/**
 * Draws an attribute. A value of several lines keeps them, and can be read in the whole window.
 * @type {(key: string, value: string) => HTMLElement}
 */
function field(key, value) {
  const term = element('dt', '', key);
  const row = element('div', '', term, element('dd', value.includes('\n') ? 'mono lines' : 'mono', value));
  const isCut = value.endsWith('…[truncated]'); // CutMark in internal/spans/trace
  const warning = 'Truncated by ingestion.max_attribute_bytes.';
  if (isCut) term.after(element('dd', 'callout cut', warning)); // the end of a long value is out of sight
  if (value.length > 32) term.append(' ', copyButton('Copy', value));
  if (value.includes('\n')) {
    term.appendChild(element('button', 'copy', 'Expand')).onclick = () => {
      byId('reader-title').textContent = key;
      byId('reader-text').textContent = value;
      /** @type {HTMLDialogElement} */ (byId('reader')).showModal();
    };
  }
  return row;
}

/** @param {number} skew */
const skewText = (skew) => `moved by ${skew > 0 ? '+' : ''}${duration(skew)} to fit its caller`;

/**
 * Returns the link to the logs of a span. The template may put a value into a query inside JSON, where no escaping is
 * right for every target, so a value with a quote or a backslash gives no link.
 * @type {(trace: Trace, span: Span, template: string) => HTMLElement}
 */
function logsLink(trace, span, template) {
  const recorded = trace.start + (span.offset - (span.skew ?? 0)) / 1e6;
  const [from, to] = [recorded - LOG_MARGIN_MS, recorded + span.duration / 1e6 + LOG_MARGIN_MS].map(Math.round);
  const values = new Map(Object.entries({ trace_id: trace.id, span_id: span.id, service: span.service,
    start: new Date(from).toISOString(), end: new Date(to).toISOString(), start_ms: `${from}`, end_ms: `${to}` }));
  for (const [key, value] of trace.resources[span.resource]) values.set(`resource.${key}`, value);
  for (const [key, value] of span.attributes ?? []) values.set(`span.${key}`, value);
  let unusable = '';
  const href = template.replace(/\{([A-Za-z_][\w.-]*)\}/g, (_, name) => {
    const value = values.get(name) ?? '';
    if (/^\.*$|["'`\\]/.test(value)) unusable = name;
    return encodeURIComponent(value);
  });
  if (unusable) return element('span', 'soft', `No link to logs: ${unusable} is missing or contains quotes.`);
  return Object.assign(element('a', 'button plain logs', 'Logs'), { href, target: '_blank', rel: 'noreferrer' });
}

/**
 * Returns all that is known about a span.
 * @param {Trace} trace
 * @param {Span} span
 * @param {DOMStringMap} links the addresses of other views
 */
function describe(trace, span, links) {
  /** @param {Fields} fields */
  const table = (fields) => element('dl', '', ...fields.map(([key, value]) => field(key, value)));
  const parts = document.createDocumentFragment();
  parts.append(element('h2', '', span.name), element('p', `key ${span.color}`, link(span.service, links.service, { service: span.service })));
  if (span.failed) parts.append(element('p', 'callout bad', span.message || 'This span failed.'));
  /** @type {Fields} */
  const facts = [['duration', duration(span.duration)], ['start', `+${duration(span.offset)}`], ['waited for', duration(span.critical)],
    ['kind', span.kind], ['status', span.status], ['span ID', span.id], ['scope', span.scope ?? '']];
  if (span.skew) facts.push(['clock skew', skewText(span.skew)]);
  parts.append(table(facts.filter(([, value]) => value)));
  const afterFacts = parts.appendChild(document.createTextNode(''));
  if (span.attributes) parts.append(element('h3', '', 'Attributes'), table(span.attributes));
  for (const event of span.events ?? []) {
    const drawn = [element('h3', '', `Event at +${duration(event.offset)}: ${event.name}`), table(event.attributes)];
    if (event.name === 'exception') afterFacts.before(...drawn);
    else parts.append(...drawn);
  }
  parts.append(element('h3', '', 'Resource'), table(trace.resources[span.resource]));
  for (const other of span.links ?? []) {
    const target = link(other.trace, links.trace, { id: other.trace, span: other.span });
    parts.append(element('h3', '', 'Link to ', target), table(other.attributes));
  }
  const all = [['name', span.name], ...facts, ...(span.attributes ?? []), ...trace.resources[span.resource],
    ...(span.events ?? []).flatMap((event) => [['event', event.name], ...event.attributes])];
  parts.querySelector('p')?.append(' ', copyButton('Copy span', all.map((pair) => pair.join(': ')).join('\n')));
  if (trace.logsUrl) parts.querySelector('p')?.append(' ', logsLink(trace, span, trace.logsUrl));
  return parts;
}

class Waterfall {
  /** @param {HTMLElement} root */
  constructor(root) {
    /** @type {Trace} */
    this.trace = JSON.parse(root.querySelector('script')?.textContent ?? '');
    this.spans = this.trace.spans;
    this.links = root.dataset;
    this.tree = byId('spans');
    this.find = /** @type {HTMLInputElement} */ (byId('find'));
    this.pathOnly = /** @type {HTMLInputElement} */ (byId('path'));
    /** @type {number[]} the indexes of the spans that have a row */
    this.rows = [];
    /** @type {Set<number>} */
    this.matches = new Set();
    /** @type {string[] | undefined} the text of each span in lower case, once it is needed */
    this.texts = undefined;

    const params = new URLSearchParams(location.search);
    const indexes = new Map(this.spans.map((span, i) => [span.id, i]));
    /** @param {string | null} id */
    const indexOf = (id) => indexes.get(id?.padStart(16, '0') ?? '');
    this.folded = new Set(params.getAll('fold').flatMap((id) => indexOf(id) ?? []));
    /** The runs that one row stands for, by their first span. */
    this.runs = new Map(Object.entries(this.trace.runs).map(([first, run]) => [Number(first), run]));
    for (const id of params.getAll('open')) this.runs.delete(indexOf(id) ?? -1);
    this.zoomed = indexOf(params.get('zoom'));
    this.find.value = params.get('find') ?? '';
    this.pathOnly.checked = params.has('path');
    this.selected = 0;
    this.drawnAt = 0; // the position of the scroll bar
    this.saveTimer = 0;
    const deepest = this.spans.reduce((depth, span) => Math.max(depth, span.depth), 1);
    root.style.setProperty('--indent', `min(.75rem, ${7 / deepest}vw)`);
    const names = byId('names');
    new ResizeObserver(() => root.style.setProperty('--label', `${names.offsetWidth}px`)).observe(names);
    this.search();
    this.listen();
    this.select(indexOf(params.get('span')) ?? [...this.matches][0] ?? this.mostTelling());
  }

  /** Returns the first failure that has none below it, or else the span that the trace waited for longest. */
  mostTelling() {
    const failed = this.spans.findIndex((span) => span.failed && !span.errorsBelow);
    if (failed >= 0) return failed;
    const longest = this.spans.reduce((best, span, i) => (span.critical > this.spans[best].critical ? i : best), 0);
    return [...this.runs].find(([first, run]) => first <= longest && longest < run.end)?.[0] ?? longest;
  }

  listen() {
    this.tree.onscroll = () => {
      if (Math.abs(this.tree.scrollTop - this.drawnAt) > (SPARE_ROWS * ROW_HEIGHT) / 3) this.drawRows();
    };
    this.tree.onkeydown = (event) => {
      if (!(event.ctrlKey || event.metaKey || event.altKey) && this.press(event.key)) event.preventDefault();
    };
    this.tree.onclick = (event) => {
      const target = /** @type {HTMLElement} */ (event.target);
      const row = /** @type {HTMLElement | null} */ (target.closest('.row'));
      if (!row) return;
      const i = Number(row.dataset.index);
      if (!this.runs.delete(i) && target.classList.contains('fold') && !this.folded.delete(i)) this.folded.add(i);
      this.select(i);
    };
    this.find.oninput = () => {
      this.search();
      this.select([...this.matches][0] ?? this.selected);
    };
    this.find.onkeydown = (event) => {
      if (event.key === 'Enter') this.press('n');
    };
    this.pathOnly.onchange = () => {
      let i = this.selected;
      while (this.pathOnly.checked && i >= 0 && !this.spans[i].onPath) i = this.spans[i].parent;
      this.select(i >= 0 ? i : this.spans.findIndex((span) => span.onPath));
    };
    byId('zoom').onclick = () => this.press('z');
    new ResizeObserver(() => this.tree.isConnected && this.drawRows()).observe(this.tree);
  }

  /**
   * Does what a key stands for, and reports whether it stands for anything.
   * @param {string} key
   */
  press(key) {
    const { selected, rows, spans } = this;
    const page = Math.floor(this.tree.clientHeight / ROW_HEIGHT);
    const hasChildren = spans[selected].end > selected + 1;
    /** @param {number} by */
    const move = (by) => rows[Math.max(0, Math.min(rows.length - 1, rows.indexOf(selected) + by))];
    /** @param {(i: number) => boolean} wanted */
    const next = (wanted) => spans.map((_, n) => (selected + 1 + n) % spans.length).find(wanted) ?? selected;
    /** @type {Record<string, () => number>} each returns the span to select */
    const actions = {
      ArrowDown: () => move(1),
      ArrowUp: () => move(-1),
      PageDown: () => move(page),
      PageUp: () => move(-page),
      Home: () => move(-rows.length),
      End: () => move(rows.length),
      ArrowRight: () => {
        const hasOpened = this.runs.delete(selected) || this.folded.delete(selected);
        return hasOpened || !hasChildren ? selected : move(1);
      },
      ArrowLeft: () => {
        if (this.runs.has(selected)) return spans[selected].parent;
        if (!hasChildren || this.folded.has(selected)) return spans[selected].parent < 0 ? selected : spans[selected].parent;
        this.folded.add(selected);
        return selected;
      },
      e: () => next((i) => Boolean(spans[i].failed)),
      n: () => next((i) => this.matches.has(i)),
      z: () => {
        this.zoomed = this.zoomed === undefined ? selected : undefined;
        return selected;
      },
    };
    if (key in actions) this.select(actions[key]());
    return key in actions;
  }

  search() {
    const wanted = this.find.value.toLowerCase();
    this.matches.clear();
    if (wanted) {
      const resources = this.trace.resources.map((fields) => fields.flat().join('\n').toLowerCase().includes(wanted));
      this.texts ??= this.spans.map((span) => [span.id, span.name, span.message, span.attributes,
        span.events?.map((event) => [event.name, event.attributes])].flat(4).join('\n').toLowerCase());
      this.texts.forEach((text, i) => (text.includes(wanted) || resources[this.spans[i].resource]) && this.matches.add(i));
    }
    byId('found').textContent = wanted && `${this.matches.size.toLocaleString('en')} found`;
  }

  /**
   * Selects a span, makes it visible, and draws everything.
   * @param {number} index
   */
  select(index) {
    const { spans, tree } = this;
    this.selected = index;
    for (let i = spans[index].parent; i >= 0; i = spans[i].parent) this.folded.delete(i);
    this.pathOnly.checked &&= Boolean(spans[index].onPath);
    for (const [first, run] of this.runs) {
      if (first < index && index < run.end) this.runs.delete(first);
    }
    this.rows = [];
    for (let i = 0; i < spans.length; i = this.runAt(i)?.end ?? (this.folded.has(i) ? spans[i].end : i + 1)) {
      if (spans[i].onPath || !this.pathOnly.checked) this.rows.push(i);
    }
    byId('rows').style.height = `${this.rows.length * ROW_HEIGHT}px`;
    const top = this.rows.indexOf(index) * ROW_HEIGHT;
    tree.scrollTop = Math.min(top, Math.max(tree.scrollTop, top + ROW_HEIGHT - tree.clientHeight));
    if (!byId('rows').hasChildNodes() && tree.scrollTop > 0) tree.scrollTop = top - tree.clientHeight / 2;
    tree.setAttribute('aria-activedescendant', `span-${index}`);
    const { offset, duration: length } = this.window();
    const ticks = [duration(offset), ...[1, 2, 3, 4].map((n) => (offset ? '+' : '') + duration((length * n) / 4))];
    byId('ticks').replaceChildren(...ticks.map((text) => element('span', '', text)));
    byId('zoom').textContent = this.zoomed === undefined ? 'Zoom to span' : 'Whole trace';
    byId('details').replaceChildren(describe(this.trace, spans[index], this.links));
    this.drawRows();
    this.save();
  }

  /**
   * Returns the run that the row of a span stands for. A search and the critical path show single spans.
   * @param {number} i
   */
  runAt(i) {
    return this.pathOnly.checked || this.matches.size > 0 ? undefined : this.runs.get(i);
  }

  /** Returns the time that the width of the rows stands for. */
  window() {
    return this.zoomed === undefined ? { offset: 0, duration: this.trace.duration } : this.spans[this.zoomed];
  }

  /** Puts the state into the address. It waits for a pause, because browsers limit how often an address may change. */
  save() {
    const before = location.search;
    const params = new URLSearchParams(before);
    for (const name of ['span', 'zoom', 'find', 'path', 'fold', 'open']) params.delete(name);
    params.set('span', this.spans[this.selected].id);
    if (this.zoomed !== undefined) params.set('zoom', this.spans[this.zoomed].id);
    if (this.find.value) params.set('find', this.find.value);
    if (this.pathOnly.checked) params.set('path', '1');
    for (const i of this.folded) params.append('fold', this.spans[i].id);
    for (const first of Object.keys(this.trace.runs).map(Number)) {
      if (!this.runs.has(first)) params.append('open', this.spans[first].id);
    }
    clearTimeout(this.saveTimer);
    this.saveTimer = setTimeout(() => location.search === before && history.replaceState(history.state, '', `?${params}`), 200);
  }

  drawRows() {
    this.drawnAt = this.tree.scrollTop;
    const first = Math.max(0, Math.floor(this.tree.scrollTop / ROW_HEIGHT) - SPARE_ROWS);
    const count = Math.ceil(this.tree.clientHeight / ROW_HEIGHT) + 2 * SPARE_ROWS;
    byId('rows').style.paddingTop = `${first * ROW_HEIGHT}px`;
    byId('rows').replaceChildren(...this.rows.slice(first, first + count).map((i) => this.row(i)));
  }

  /** @param {number} i */
  row(i) {
    const run = this.runAt(i);
    const span = run ? this.runAsSpan(i, run) : this.spans[i];
    const [isFolded, hasChildren] = [Boolean(run) || this.folded.has(i), span.end > i + 1];
    // The color stands for a service that goes on. A long name loses its start, since the end tells operations apart.
    const service = this.spans[span.parent]?.service === span.service ? '' : span.service;
    const label = element('div', 'label', element('span', hasChildren ? 'fold' : 'leaf'), element('b', 'key', service),
      element('span', 'operation', element('bdi', '', span.name)));
    label.style.setProperty('--depth', String(span.depth));
    label.title = `${span.service}: ${span.name} ${span.label ?? ''}`.trim();
    if (span.skew && span.skew !== this.spans[span.parent]?.skew) {
      label.appendChild(element('span', 'skew', 'clock')).title = `Clock skew: ${skewText(span.skew)}`;
    }
    const row = element('div', `row ${span.color}`, label, this.track(span));
    row.classList.toggle('error', Boolean(span.failed) || (isFolded && Boolean(span.errorsBelow)));
    row.classList.toggle('run', Boolean(run));
    row.classList.toggle('match', this.matches.has(i));
    Object.assign(row, { id: `span-${i}`, role: 'treeitem', ariaLevel: span.depth + 1, ariaSelected: i === this.selected,
      ariaExpanded: hasChildren ? !isFolded : null });
    row.dataset.index = String(i);
    return row;
  }

  /** @type {(first: number, run: Run) => Span} */
  runAsSpan(first, run) {
    const segments = this.spans.slice(first, run.end).flatMap((span) => span.segments ?? []);
    segments.sort((a, b) => b.From - a.From);
    return { ...this.spans[first], ...run, name: run.text, label: run.label, segments, events: [] };
  }

  /** @param {Span} span */
  track(span) {
    const { offset, duration: length } = this.window();
    /** @param {number} time */
    const percent = (time) => Math.max(-1, Math.min(101, (100 * (time - offset)) / Math.max(length, 1)));
    const track = element('div', 'track');
    /** @type {(className: string, from: number, to: number) => void} */
    const mark = (className, from, to) => {
      const { style } = track.appendChild(element('i', className));
      [style.left, style.width] = [`${percent(from)}%`, `${percent(to) - percent(from)}%`];
    };
    mark('span', span.offset, span.offset + span.duration);
    // A span with thousands of children has as many segments. Those closer than a pixel are drawn as one.
    let [from, to] = [NaN, NaN];
    for (const segment of span.segments ?? []) { // the latest is first
      if (!(from - segment.To < length / 1000)) {
        if (to > from) mark('critical', from, to);
        to = segment.To;
      }
      from = segment.From;
    }
    if (to > from) mark('critical', from, to);
    for (const event of span.events?.slice(0, 50) ?? []) mark('event', event.offset, event.offset);
    if (span.label) { // on the side of the bar that has more room, or on a bar that leaves none
      const [left, right] = [percent(span.offset), 100 - percent(span.offset + span.duration)];
      const isInside = Math.max(left, right) < 25;
      const { style } = track.appendChild(element('span', isInside ? 'peer inside' : 'peer', span.label));
      if (isInside) Object.assign(style, { left: `${left}%`, maxWidth: '45%' });
      else if (left > right) Object.assign(style, { right: `${100 - left}%`, maxWidth: `${left}%` });
      else Object.assign(style, { left: `${100 - right}%`, maxWidth: `${right}%` });
    }
    return element('div', 'time', track, element('span', '', duration(span.busy ?? span.duration)));
  }
}

document.addEventListener('view', () => {
  const root = document.getElementById('waterfall');
  if (root) new Waterfall(root);
});
