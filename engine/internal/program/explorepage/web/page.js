// Shows the view that the address describes. The server draws it; this module adds the credentials, follows links and
// forms without a reload, and tells the other modules about each new view with the event "view".

const REFRESH_MS = 2000;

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

/** @type {(search: string, signal: AbortSignal) => Promise<Response>} */
function requestView(search, signal) {
  const params = new URLSearchParams(search);
  params.set('zone', String(-new Date().getTimezoneOffset()));
  return request(`api/page?${params}`, signal);
}

/** @type {(path: string, signal?: AbortSignal) => Promise<Response>} */
function request(path, signal) {
  const headers = new Headers();
  const tenant = new URLSearchParams(location.search).get('tenant');
  const token = sessionStorage.getItem(tokenKey);
  sessionStorage.setItem(tenantKey, tenant ?? '');
  if (tenant) headers.set('X-Scope-OrgID', tenant);
  if (token) headers.set('Authorization', `Bearer ${token}`);
  return fetch(root + path, { headers, signal });
}

/**
 * Replaces a part that the view has not waited for with the part of the same ID in another view.
 * @type {(part: HTMLElement, signal: AbortSignal) => Promise<void>}
 */
async function loadLater(part, signal) {
  const parsed = document.createElement('template');
  try {
    const response = await requestView(part.dataset.later ?? '', signal);
    if (response.headers.get('Content-Type')?.startsWith('text/html')) parsed.innerHTML = await response.text();
    const loaded = parsed.content.getElementById(part.id);
    if (!loaded) throw new Error(parsed.content.querySelector('.problem')?.textContent ?? `status ${response.status}`);
    part.className = loaded.className;
    part.replaceChildren(...parsed.content.querySelectorAll('.partial'), ...loaded.childNodes);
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
  const response = await request(`api/v2/traces/${id}`);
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
 * @param {HTMLElement} state
 */
function show(content, state) {
  const focused = view.contains(document.activeElement) ? document.activeElement : null;
  history.replaceState(history.state, '', state.dataset.address === '?' ? location.pathname : state.dataset.address);
  document.title = `${state.dataset.title || 'Traces'} · tempod`;
  view.replaceChildren(content);
  showOnly(view);
  if (focused) {
    const twin = [...view.querySelectorAll('a')].find((a) => a.getAttribute('href') === focused.getAttribute('href'));
    (twin ?? view).focus({ preventScroll: true });
  }
  document.dispatchEvent(new Event('view'));
  const map = view.querySelector('.map svg'); // shrinks to the window as long as its text stays readable
  if (map instanceof SVGSVGElement) map.style.minWidth = `${0.8 * map.viewBox.baseVal.width}px`;
  const center = view.querySelector('.map [aria-current=true]') ?? view.querySelector('.map .origin');
  center?.closest('.map')?.scrollBy(center.getBoundingClientRect().right - innerWidth * 0.75, 0);
  const later = view.querySelector('[data-later]');
  if (later instanceof HTMLElement) loadLater(later, loading.signal);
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
  try {
    const response = await requestView(location.search, signal);
    const text = await response.text();
    const parsed = document.createElement('template');
    const isHTML = response.headers.get('Content-Type')?.startsWith('text/html');
    if (isHTML) parsed.innerHTML = text;
    const state = parsed.content.getElementById('state');
    const reason = isHTML ? `The server responded with status ${response.status}.` : text;
    if (state) {
      refreshes = 'refreshes' in state.dataset || (isRefresh && !response.ok);
      if (!isRefresh || !isOccupied()) show(parsed.content, state);
      else refreshes = true;
    } else if (response.status === 401 || response.status === 403) {
      const isFirstTry = !sessionStorage.getItem(tokenKey) && !new URLSearchParams(location.search).has('tenant');
      askForCredentials(isFirstTry ? 'This cluster needs a tenant, a token, or both.' : reason);
    } else {
      throw new Error(reason);
    }
    if (!isRefresh) scrollTo(0, history.state?.scroll ?? 0);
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
if (lastTenant && !location.search) history.replaceState(null, '', `?${new URLSearchParams({ tenant: lastTenant })}`);
load(false);
