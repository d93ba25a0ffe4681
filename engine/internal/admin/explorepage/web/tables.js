// Sorts and filters the table of a view without a query, and keeps both in the address. A row has its first column in
// data-name, and the numbers of the others in data-values. The parameter sort is a column from 1, negative to descend.

/** @type {HTMLTableRowElement[]} in the order of the server */
let rows = [];

function arrange() {
  const params = new URLSearchParams(location.search);
  const [sort, wanted] = [Number(params.get('sort')) || 0, (params.get('filter') ?? '').toLowerCase()];
  const column = Math.abs(sort) - 1;
  const origins = [...document.querySelectorAll('[data-origin]')].map((e) => e.getAttribute('data-origin'));
  /** @param {HTMLElement} row */
  const name = (row) => row.dataset.name ?? '';
  /** @param {HTMLElement} row */
  const value = (row) => Number(row.dataset.values?.split(' ')[column - 1]);
  /** @param {HTMLElement} row */
  const isOrigin = (row) => !params.has('service') && origins.includes(name(row));
  const sorted = [...rows].sort((a, b) => {
    if (!sort) return Number(isOrigin(b)) - Number(isOrigin(a)) || origins.indexOf(name(a)) - origins.indexOf(name(b));
    return sort * (column ? value(a) - value(b) : name(a).localeCompare(name(b), 'en', { numeric: true }));
  });
  for (const row of sorted) {
    row.hidden = !name(row).toLowerCase().includes(wanted);
    if (isOrigin(row) && !row.querySelector('span.pill')) {
      const pill = row.cells[0].appendChild(document.createElement('span'));
      Object.assign(pill, { className: 'pill bad', textContent: 'origin' });
    }
  }
  if (sorted.some((row, i) => row.sectionRowIndex !== i)) document.querySelector('#sortable tbody')?.append(...sorted);
  const direction = sort > 0 ? 'ascending' : 'descending';
  document.querySelectorAll('#sortable th').forEach((head, i) => (head.ariaSort = i === column ? direction : null));
  document.getElementById('filtered')?.replaceChildren(wanted && `${rows.filter((row) => !row.hidden).length} found`);
}

/** @type {(name: string, value: string) => void} */
function choose(name, value) {
  /** @param {string | null} address */
  const changed = (address) => {
    const params = new URLSearchParams(address ?? '');
    if (value) params.set(name, value);
    else params.delete(name);
    return `?${params}`;
  };
  history.replaceState(history.state, '', changed(location.search));
  // Refresh, another range and another environment keep the order and the filter.
  for (const link of document.querySelectorAll('.toolbar a')) link.setAttribute('href', changed(link.getAttribute('href')));
  for (const form of document.querySelectorAll('.toolbar .menu form')) {
    form.setAttribute('action', changed(form.getAttribute('action')));
  }
  arrange();
}

document.addEventListener('part', arrange);
document.addEventListener('view', () => {
  rows = [.../** @type {NodeListOf<HTMLTableRowElement>} */ (document.querySelectorAll('#sortable tbody tr'))];
  document.querySelectorAll('#sortable th').forEach((head, i) => {
    const button = document.createElement('button');
    button.append(...head.childNodes);
    head.append(button);
    button.onclick = () => {
      const descends = head.ariaSort ? head.ariaSort === 'ascending' : i > 0;
      choose('sort', String(descends ? -i - 1 : i + 1));
    };
  });
  const filter = document.getElementById('filter');
  if (filter instanceof HTMLInputElement) {
    filter.value = new URLSearchParams(location.search).get('filter') ?? '';
    filter.oninput = () => choose('filter', filter.value);
  }
  arrange();
});
