// Acts as a web page of another site. TestForeignPagesInABrowser passes the ports of two tempod processes.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { createRequire } from 'node:module';

const { chromium } = createRequire(process.cwd() + '/')('playwright-core');
const { sitePort, usual, friendly } = JSON.parse(process.argv[2]);
const PATIENCE = 180_000;
const SECRET = 'charge card 4242';

// Every name below .example resolves to loopback, as the name of a page does after DNS rebinding.
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM || '/usr/bin/chromium',
  timeout: PATIENCE,
  args: ['--no-sandbox', '--disable-gpu', '--no-proxy-server', '--disable-background-networking',
    '--host-resolver-rules=MAP *.example 127.0.0.1'],
});
const page = await browser.newPage();
page.setDefaultTimeout(PATIENCE);

const newID = () => randomBytes(16).toString('hex');
const zipkin = (traceId) => ({
  port: 'zipkin',
  path: '/api/v2/spans',
  body: JSON.stringify([{ traceId, id: '1'.repeat(16), name: SECRET, timestamp: Date.now() * 1000, duration: 1 }]),
});
function otlp(traceId) {
  const now = `${Date.now()}000000`;
  const span = { traceId, spanId: '1'.repeat(16), name: SECRET, startTimeUnixNano: now, endTimeUnixNano: now };
  const body = JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans: [span] }] }] });
  return { port: 'otlp-http', path: '/v1/traces', body };
}

/** Returns the text that a script gets for a request, in a page with the given origin. */
async function fetchAs(origin, url, options) {
  if (!page.url().startsWith(origin + '/')) await page.goto(origin + '/ready');
  assert.equal(await page.evaluate(() => location.origin), origin);
  return page.evaluate(([u, o]) => fetch(u, o).then((r) => r.text(), String), [url, options]);
}

/** Returns the ways in which the pages of a site can read or write the spans of a tempod. */
async function openWays(site, ports) {
  const ways = [];
  const local = (port) => `http://127.0.0.1:${ports[port]}`;
  const rebound = (port) => `http://${site}:${ports[port]}`;
  const home = `http://${site}:${sitePort}`;
  const isStored = async (id) => (await fetch(`${local('http')}/api/traces/${id}`)).ok;

  const known = newID();
  const headers = { 'Content-Type': 'application/json' };
  await fetch(local('otlp-http') + '/v1/traces', { method: 'POST', headers, body: otlp(known).body });
  assert.ok(await isStored(known), 'the span of an ordinary sender is missing');
  const lookup = `/api/traces/${known}`;
  if ((await fetchAs(home, local('http') + lookup)).includes(SECRET)) ways.push('read');
  if ((await fetchAs(rebound('http'), lookup)).includes(SECRET)) ways.push('read by rebinding');
  if ((await fetchAs(rebound('admin'), '/status/config')).includes('storage:')) ways.push('admin by rebinding');

  for (const format of [otlp, zipkin]) {
    for (const [way, type, mode] of [
      ['JSON', 'application/json', 'cors'],
      ['text', 'text/plain', 'no-cors'],
      ['form', 'application/x-www-form-urlencoded', 'no-cors'],
      ['rebinding', 'application/json', 'same-origin'],
    ]) {
      const id = newID();
      const { port, path, body } = format(id);
      const [origin, target] = way === 'rebinding' ? [rebound(port), rebound(port)] : [home, local(port)];
      await fetchAs(origin, target + path, { method: 'POST', mode, headers: { 'Content-Type': type }, body });
      if (await isStored(id)) ways.push(`${format.name} by ${way}`);
    }
  }
  return ways;
}

try {
  assert.deepEqual(await openWays('news.example', usual), []);
  assert.deepEqual(await openWays('news.example', friendly), []);
  assert.deepEqual(await openWays('friend.example', friendly), [
    'read by rebinding', 'admin by rebinding', 'otlp by JSON', 'otlp by rebinding',
    'zipkin by JSON', 'zipkin by text', 'zipkin by form', 'zipkin by rebinding',
  ]);
} finally {
  await browser.close();
}
