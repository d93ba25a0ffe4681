// Shows the view that the address describes. The server draws it; this module adds the credentials, follows links and
// forms without a reload, and tells the other modules about each new view with the event "view".

const REFRESH_MS = 2000;
const INTERIM_MS = 200;
const UPDATES = 'application/x-ndjson';

/** @param {string} id */
const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));
const view = byId('view');
const signIn = /** @type {HTMLFormElement} */ (byId('sign-in'));
const tenantField = /** @type {HTMLInputElement} */ (signIn.elements.namedItem('tenant'));
const tokenField = /** @type {HTMLInputElement} */ (byId('token'));
const root = location.origin + location.pathname.replace(/\/?$/, '/');
const [tokenKey, tenantKey] = [`token of ${root}`, `tenant of ${root}`];

let loading = new AbortController();
let refreshTimer = 0;

/**
 * Shows one of the view, the form for credentials, and the failure.
 * @param {HTMLElement} part
 */
function showOnly(part) {
  for (const other of [view, signIn, byId('failure')]) other.hidden = other !== part;
}

/** @param {string} reason */
function askForCredentials(reason) {
  byId('sign-in-reason').textContent = reason;
  tenantField.value = new URLSearchParams(location.search).get('tenant') ?? '';
  tokenField.value = sessionStorage.getItem(tokenKey) ?? '';
  showOnly(signIn);
  tenantField.focus();
}

/** @typedef {{status: number, content: DocumentFragment, reason: string}} Drawn */

/** @type {(status: number, html: string, reason?: string) => Drawn} */
function drawn(status, html, reason = `The server responded with status ${status}.`) {
  const parsed = document.createElement('template');
  parsed.innerHTML = html;
  return { status, content: parsed.content, reason };
}

/**
 * Loads a view. The server may send updates before it, one in each line; see progress.go.
 * @param {string} search
 * @param {AbortSignal} signal
 * @param {Element | null} counter shows the progress
 * @param {(content: DocumentFragment) => void} [showInterim] gets an unfinished view, unless the next follows at once
 * @returns {Promise<Drawn>}
 */
async function requestView(search, signal, counter, showInterim) {
  const params = new URLSearchParams(search);
  params.set('zone', String(-new Date().getTimezoneOffset()));
  counter?.replaceChildren();
  const response = await request(`api/page?${params}`, signal, `${UPDATES}, text/html`);
  const type = response.headers.get('Content-Type') ?? '';
  if (type.startsWith('text/html')) return drawn(response.status, await response.text());
  if (!type.startsWith(UPDATES) || !response.body) return drawn(response.status, '', await response.text());
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let [rest, timer] = ['', 0];
  try {
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      signal.throwIfAborted();
      const lines = (rest + chunk.value).split('\n');
      rest = lines.pop() ?? '';
      for (const { done, html, status } of lines.map((line) => JSON.parse(line))) {
        if (status) return drawn(status, html ?? '');
        counter?.replaceChildren(`${done} ${done === 1 ? 'query' : 'queries'} done`);
        if (!html) continue;
        clearTimeout(timer);
        timer = setTimeout(() => signal.aborted || showInterim?.(drawn(0, html).content), INTERIM_MS);
      }
    }
  } finally {
    clearTimeout(timer);
  }
  throw new Error('The connection ended before the view was complete.');
}

/** @type {(path: string, signal?: AbortSignal, accept?: string) => Promise<Response>} */
function request(path, signal, accept = '*/*') {
  const headers = new Headers({ accept });
  const tenant = new URLSearchParams(location.search).get('tenant');
  const token = sessionStorage.getItem(tokenKey);
  sessionStorage.setItem(tenantKey, tenant ?? '');
  if (tenant) headers.set('X-Scope-OrgID', tenant);
  if (token) headers.set('Authorization', `Bearer ${token}`);
  return fetch(root + path, { headers, signal });
}

/**
 * Waits until the pointer is not pressed in the view. New content would move the chart under a drag, or the link under
 * a click.
 * @param {AbortSignal} signal
 */
async function pointerReleased(signal) {
  while (view.matches(':active')) await new Promise(requestAnimationFrame);
  signal.throwIfAborted();
}

/**
 * Replaces a part that the view has not waited for with the part of the same ID in another view.
 * @type {(part: HTMLElement, signal: AbortSignal) => Promise<void>}
 */
async function loadLater(part, signal) {
  try {
    const { content, reason } = await requestView(part.dataset.later ?? '', signal, part.querySelector('.queries'));
    const loaded = content.getElementById(part.id);
    if (!loaded) throw new Error(content.querySelector('.problem')?.textContent ?? reason);
    await pointerReleased(signal);
    part.className = loaded.className;
    part.replaceChildren(...content.querySelectorAll('.partial'), ...loaded.childNodes);
    document.dispatchEvent(new Event('part'));
  } catch (error) {
    if (!signal.aborted) part.textContent = `The origin is unknown: ${error instanceof Error ? error.message : error}`;
  }
  delete part.dataset.later;
}

/** @param {string} text */
async function copy(text) {
  if (navigator.clipboard) return navigator.clipboard.writeText(text);
  const field = document.body.appendChild(document.createElement('textarea')); // plain HTTP has no clipboard API
  field.value = text;
  field.select();
  const copied = document.execCommand('copy');
  field.remove();
  if (!copied) throw new Error('the browser refuses');
}

/** @param {string} id of a trace */
async function download(id) {
  const response = await request(`api/v2/traces/${id}?span_pruning=false`);
  if (!response.ok) throw new Error(`status ${response.status}`);
  const href = URL.createObjectURL(await response.blob());
  Object.assign(document.createElement('a'), { href, download: `trace-${id}.json` }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/** @type {(button: HTMLElement, action: Promise<void>) => Promise<void>} */
async function showOutcome(button, action) {
  button.dataset.outcome = await action.then(() => '✓', (error) => `failed: ${error.message}`);
  setTimeout(() => delete button.dataset.outcome, 3000);
}

/**
 * Replaces the view. The focus stays on the link that has the same address, if there is one.
 * @param {DocumentFragment} content
 */
function show(content) {
  const { address, title } = /** @type {HTMLElement} */ (content.getElementById('state')).dataset;
  // The user may have sorted an unfinished view, or be typing in it.
  const completes = view.classList.contains('interim') && address === byId('state').dataset.address;
  const focused = view.contains(document.activeElement) ? document.activeElement : null;
  if (!completes) history.replaceState(history.state, '', address === '?' ? location.pathname : address);
  document.title = `${title || 'Traces'} · tempod`;
  view.replaceChildren(content);
  showOnly(view);
  if (completes && focused instanceof HTMLInputElement && focused.id) {
    Object.assign(byId(focused.id), { value: focused.value }).focus();
  } else if (focused) {
    const twin = [...view.querySelectorAll('a')].find((a) => a.getAttribute('href') === focused.getAttribute('href'));
    (twin ?? view).focus({ preventScroll: true });
  }
  document.dispatchEvent(new Event('view'));
  const map = view.querySelector('.map svg'); // shrinks to the window as long as its text stays readable
  if (map instanceof SVGSVGElement) map.style.minWidth = `${0.8 * map.viewBox.baseVal.width}px`;
  const center = view.querySelector('.map [aria-current=true]') ?? view.querySelector('.map .origin');
  center?.closest('.map')?.scrollBy(center.getBoundingClientRect().right - innerWidth * 0.75, 0);
}

/** Reports whether a refresh would take something away from the user, or be in vain. */
function isOccupied() {
  const isTyping = view.querySelector('input:focus, details[open]') !== null;
  return document.hidden || isTyping || !signIn.hidden || getSelection()?.type === 'Range';
}

function refreshSoon() {
  refreshTimer = setTimeout(() => (isOccupied() ? refreshSoon() : load(true)), REFRESH_MS);
}

/** @param {boolean} isRefresh true if the user has not asked for it */
async function load(isRefresh) {
  clearTimeout(refreshTimer);
  loading.abort();
  loading = new AbortController();
  const { signal } = loading;
  view.ariaBusy = String(!isRefresh);
  byId('progress').hidden = isRefresh;
  updateHeadline();
  let refreshes = isRefresh; // a failure does not end the refreshing
  view.classList.remove('interim');
  /** @param {DocumentFragment} content */
  const showInterim = (content) => {
    if (isRefresh) return;
    show(content);
    scrollTo(0, history.state?.scroll ?? 0);
    view.classList.add('interim');
  };
  try {
    const { status, content, reason } = await requestView(location.search, signal, byId('queries'), showInterim);
    await pointerReleased(signal);
    const state = content.getElementById('state');
    if (state && isRefresh && isOccupied()) {
      refreshes = true;
    } else if (state) {
      refreshes = 'refreshes' in state.dataset || (isRefresh && status !== 200);
      show(content);
      const later = view.querySelector('[data-later]');
      if (later instanceof HTMLElement) loadLater(later, signal);
    } else if (status === 401 || status === 403) {
      const isFirstTry = !sessionStorage.getItem(tokenKey) && !new URLSearchParams(location.search).has('tenant');
      askForCredentials(isFirstTry ? 'This cluster needs a tenant, a token, or both.' : reason);
    } else {
      throw new Error(reason);
    }
    if (!isRefresh && !view.classList.contains('interim')) scrollTo(0, history.state?.scroll ?? 0);
  } catch (error) {
    if (signal.aborted) return;
    byId('failure-reason').textContent = error instanceof Error ? error.message : String(error);
    showOnly(byId('failure'));
  }
  view.ariaBusy = 'false';
  byId('progress').hidden = true;
  if (refreshes) refreshSoon();
}

// The document has just brought a headline. Each new one makes the server read the whole cluster, so they are rare.
let headlineDue = Date.now() + 10_000;

async function updateHeadline() {
  const line = document.querySelector('.headline');
  if (!line || Date.now() < headlineDue) return;
  headlineDue = Date.now() + 10_000;
  const unknown = { headline: { verdict: 'UNKNOWN', text: 'this server does not respond' } };
  const { headline } = await fetch(`${root}?format=json`).then((r) => r.json()).catch(() => unknown);
  const verdict = document.createElement('b');
  verdict.textContent = headline.verdict;
  if (line.textContent === `${headline.verdict} ${headline.text}`) return; // a screen reader would repeat it
  line.className = `headline ${headline.verdict}`;
  line.replaceChildren(verdict, ` ${headline.text}`);
}

/** @param {string} search */
function go(search) {
  history.replaceState({ scroll: scrollY }, '');
  if (search !== (location.search || '?')) history.pushState(null, '', search);
  load(false);
}

document.addEventListener('click', (event) => {
  const target = /** @type {HTMLElement} */ (event.target);
  for (const menu of view.querySelectorAll('.menu[open]')) {
    if (!menu.contains(target)) menu.removeAttribute('open');
  }
  if (target.id === 'switch') askForCredentials('');
  if (target.dataset.copy !== undefined) showOutcome(target, copy(target.dataset.copy));
  if (target.dataset.download) showOutcome(target, download(target.dataset.download));
  const href = target.closest('a')?.getAttribute('href');
  if (href?.startsWith('?') && !(event.ctrlKey || event.metaKey || event.shiftKey || event.altKey)) {
    event.preventDefault();
    go(href);
  }
});

document.addEventListener('submit', (event) => {
  const form = /** @type {HTMLFormElement} */ (event.target);
  if (form.method === 'dialog') return;
  event.preventDefault();
  if (form === signIn) sessionStorage.setItem(tokenKey, tokenField.value.trim());
  const params = new URLSearchParams(form.getAttribute('action') ?? location.search);
  for (const [name, value] of new FormData(form)) {
    if (value) params.set(name, String(value));
    else params.delete(name);
  }
  go(`?${params}`);
});

document.addEventListener('keydown', (event) => {
  if (event.key === 'Escape') view.querySelector('details[open]')?.removeAttribute('open');
  if (event.key === '/' && !(event.target instanceof HTMLInputElement)) {
    event.preventDefault();
    document.getElementById('search')?.focus();
  }
});

document.addEventListener('go', (event) => go(/** @type {CustomEvent<string>} */ (event).detail));
addEventListener('popstate', () => load(false));
history.scrollRestoration = 'manual';
const lastTenant = sessionStorage.getItem(tenantKey); // the links of the other pages have none
const firstParams = new URLSearchParams(location.search);
if (lastTenant && !firstParams.has('tenant')) {
  firstParams.set('tenant', lastTenant);
  history.replaceState(null, '', `?${firstParams}`);
}
load(false);
