// Uses the page as a person does. TestInABrowser passes the settings, and runs it in a folder with playwright-core.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const { chromium } = createRequire(process.cwd() + '/')('playwright-core');
const { base, limited, otlp, adminToken, shopToken, markup, pictures } = JSON.parse(process.argv[2]);
const PATIENCE = 180_000;
const ORIGIN_REQUEST = '**/api/page?*view=origin*';

const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM || '/usr/bin/chromium',
  timeout: PATIENCE,
  args: ['--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync'],
});
const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, timezoneId: 'Asia/Kolkata' });
page.setDefaultTimeout(PATIENCE);
const problems = [];
page.on('console', (m) => m.type() === 'error' && !m.text().startsWith('Failed to load resource') && problems.push(m.text()));
page.on('pageerror', (e) => problems.push(e.stack));
page.on('dialog', (d) => problems.push(`a dialog: ${d.message()}`) && d.dismiss());
page.on('request', (r) => [base, limited].some((ours) => r.url().startsWith(ours)) || problems.push(`a request for ${r.url()}`));

const shown = () => page.waitForSelector('#view[aria-busy=false]', { state: 'attached' });
// The origin arrives after its view, and moves everything below it.
const loaded = () => page.waitForSelector('#view[aria-busy=false]:not(:has([data-later]))', { state: 'attached' });
const open = (address) => page.goto(address).then(loaded);
const follow = (name) => page.getByRole('link', { name, exact: true }).first().click().then(loaded);
const click = (selector) => page.locator(selector).first().click().then(loaded);
const text = (selector) => page.locator(selector).first().innerText();
const param = (name) => new URL(page.url()).searchParams.get(name);
const inAddress = (part) => page.waitForURL((url) => url.search.includes(part));
const shows = async (selector, want) => {
  const got = await text(selector);
  assert.ok(want instanceof RegExp ? want.test(got) : got.includes(want), `${selector} of ${page.url()}: got ${JSON.stringify(got)}, want ${want}`);
};
const press = async (...keys) => {
  for (const key of keys) await page.keyboard.press(key);
};
const enter = async (selector, value) => {
  await page.locator(selector).fill(value);
  await page.locator(selector).press('Enter').then(loaded);
};
async function signIn(tenant, token) {
  await page.locator('#sign-in [name=tenant]').fill(tenant);
  await enter('#token', token);
}

/** Drags in a chart between two points, given as shares of its size. meanwhile runs while the button is down. */
async function drag(title, [x0, y0], [x1, y1], meanwhile) {
  const plot = page.locator('.chart', { hasText: title }).first().locator('.plot');
  const { x, y, width, height } = await plot.boundingBox();
  await page.mouse.move(x + x0 * width, y + y0 * height);
  await page.mouse.down();
  await meanwhile?.();
  assert.equal((await plot.boundingBox()).y, y, `the chart ${title} has moved during a drag`);
  await page.mouse.move(x + x1 * width, y + y1 * height);
  await page.mouse.up().then(loaded);
}

/** Checks that the view fits a narrow window, and takes pictures of it if they are wanted. */
async function look(name) {
  if (pictures) await page.mouse.move(0, 0);
  for (const width of [390, 800, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    const got = await page.evaluate(() => document.documentElement.scrollWidth);
    assert.ok(got <= width, `${name}: got a width of ${got}, want at most ${width}`);
    for (const colorScheme of pictures ? ['dark', 'light'] : []) {
      await page.emulateMedia({ colorScheme });
      await page.screenshot({ path: `${pictures}/${name}-${colorScheme}-${width}.png` });
    }
  }
}

const scenarios = {
  async 'asks for a token, and keeps it out of the address'() {
    await open(base);
    assert.equal(page.url(), `${base}/`);
    await shows('#sign-in', 'needs a tenant, a token');
    await shows('[role=status]', /^(OK|WARNING|CRITICAL|UNKNOWN) /);
    await look('sign-in');
    await signIn('', 'this is not a token');
    await shows('#sign-in', 'not valid');
    await signIn('hostile', shopToken);
    await shows('#sign-in', 'does not permit access to tenant "hostile"');
    await signIn('', shopToken);
    await shows('#switch', 'Tenant: shop');
    assert.equal(page.url(), `${base}/?tenant=shop`);
  },

  async 'leads to the cause in one step, and to its span in three'() {
    await open(`${base}/`);
    await shows('.sentence', /^Origin: payment\s+Charge in payment takes/);
    await shows('#origins', 'Also affected: checkout, frontend.');
    await look('services');
    await follow('See what differs');
    await shows('.condition', /service\.version = "2\.4\.1"/);
    await shows('.condition', /customer\.region = "eu-west"/);
    await shows('.traceql', '| compare({ duration > ');
    await look('compare');
    await click('.differences .button');
    await look('traces');
    await click('.traces a');
    await shows('#details', /^Charge\s+payment[^]*eu-west[^]*retry[^]*2\.4\.1/);
    const logs = new URL(await page.locator('#details .logs').getAttribute('href'));
    assert.equal(logs.searchParams.get('q'), `payment 2.4.1 ${param('id')}`);
    const widths = await Promise.all(['.track', '#waterfall'].map((part) => page.locator(part).first().boundingBox()));
    assert.ok(2 * widths[0].width > widths[1].width, `got bars of ${widths[0].width} pixels, want most of the width`);
    await look('trace');
    await follow('Where the time went');
    await shows('tbody tr', 'payment Charge');
    await look('time');
    await follow('Difference');
    await shows('tbody tr', /payment Charge[^]*\+\d/);
    assert.match(param('other'), /^[0-9a-f]{32}$/);
    await look('diff');
    await follow('Links');
    await shows('tbody', 'checkout PlaceOrder');
    await look('links');
    await follow('mailer SendReceipt');
    await shows('#details', /^SendReceipt[^]*Link to/);
    await click('#details h3 a');
    await shows('#details', /^PlaceOrder/);
  },

  async 'lists, sorts and filters services without waiting for the origin'() {
    const held = new Promise((resolve) => page.route(ORIGIN_REQUEST, resolve));
    await page.goto(`${base}/`).then(shown);
    await held;
    await shows('#origins', 'Searching');
    await page.getByRole('button', { name: 'Service', exact: true }).click();
    await shows('tbody tr', 'accounts');
    await page.locator('#filter').fill('POST');
    await shows('tbody tr:visible', 'postgres');
    await page.getByRole('link', { name: 'Refresh' }).click().then(shown);
    assert.deepEqual([param('filter'), param('sort')], ['POST', '1']);
    await shows('tbody tr:visible', 'postgres');
    await page.unroute(ORIGIN_REQUEST);
    await enter('#search', 'checkout');
    assert.equal(param('service'), 'checkout');
  },

  async 'shows an unfinished view, and keeps what is typed in it'() {
    await open(`${base}/`);
    await page.evaluate(() => { // holds back the last update of the next view
      const { fetch } = window;
      window.fetch = async (url, options) => {
        const response = await fetch(url, options);
        if (!url.includes('from=7d')) return response;
        window.fetch = fetch;
        const lines = (await response.text()).split(/(?<=\n)/).map((line) => new TextEncoder().encode(line));
        return new Response(new ReadableStream({ start(stream) {
          lines.slice(0, -1).forEach((line) => stream.enqueue(line));
          window.complete = () => stream.enqueue(lines.at(-1));
        } }), response);
      };
    });
    await page.locator('.menu summary').first().click();
    await page.getByRole('link', { name: 'Last 7d' }).click();
    await page.waitForFunction(() => document.querySelector('.menu summary').textContent === 'Last 7d');
    await shows('.interim tbody tr', '…');
    await shows('#progress', /\d queries done/);
    await look('unfinished');
    await page.locator('#filter').fill('pay');
    await page.evaluate(() => window.complete()).then(loaded);
    await press('m');
    assert.equal(param('filter'), 'paym');
    await shows('tbody tr:visible', /^payment[^…]*$/);
  },

  async 'marks the origin in the map, and downloads its trace'() {
    await open(`${base}/?view=map`);
    assert.equal(await page.locator('.map .origin title').textContent(), 'payment');
    await look('map');
    await follow('A trace after');
    await shows('#details', /^Charge/);
    const [file] = await Promise.all([page.waitForEvent('download'), page.getByText('Download JSON').click()]);
    assert.match(readFileSync(await file.path(), 'utf8'), /"name":"Charge"/);
    await page.getByText('Copy ID').click();
    await page.locator('[data-copy][data-outcome="✓"]').waitFor();
  },

  async 'compares what a drag or the keyboard selects'() {
    const service = `${base}/?service=payment`;
    await open(`${base}/`);
    await follow('payment');
    assert.equal(page.url(), `${service}&tenant=shop`);
    await look('service');
    await drag('Distribution', [0.6, 0.02], [0.99, 0.4]);
    await shows('.summary', 'that took more than');
    await shows('.condition', '"eu-west"');
    await page.goBack();
    await page.locator('.wide').waitFor().then(loaded);
    await drag('Rate', [0.66, 0.5], [0.99, 0.5]);
    await shows('.condition', 'resource.service.version = "2.4.1"');
    const [link, summary] = [page.url(), await text('.summary')];
    await open(link);
    await shows('.summary', summary);
    await open(service);
    await page.locator('.plot').first().focus();
    await press(...Array(15).fill('Shift+ArrowLeft'), 'Enter').then(loaded);
    assert.equal(param('to') - param('at'), 16 * 60);
    await shows('.condition', 'resource.service.version = "2.4.1"');
    await enter('[name=slower]', '300ms');
    await shows('.condition', '"eu-west"');
    await open(`${base}/?from=3h&service=catalog&operation=GetProducts`);
    await follow('failed');
    await shows('.empty', 'Nothing stands out');
  },

  async 'moves no chart during a drag'() {
    const asked = new Promise((resolve) => page.route(ORIGIN_REQUEST, resolve));
    await page.goto(`${base}/?service=payment`).then(shown);
    const route = await asked;
    const response = await route.fetch();
    await drag('Distribution', [0.6, 0.02], [0.99, 0.4], async () => {
      await route.fulfill({ response });
      await page.locator('#origins:not(:has(.queries:empty))').waitFor(); // the page has read the response
    });
    await shows('.summary', 'that took more than');
    await page.unroute(ORIGIN_REQUEST);
  },

  async 'keeps an environment from one view to the next'() {
    await open(`${base}/`);
    await page.getByText('All environments').click();
    await enter('[name=environment]', 'moon');
    await shows('.empty', 'for environment moon');
    await click('.tabs a:last-child');
    await shows('.empty', 'No trace was found');
  },

  async 'takes queries, and explains mistakes'() {
    await open(`${base}/`);
    await enter('#search', '{ } | quantile_over_time(duration, .95) by (resource.service.name)');
    await shows('.legend', 'payment');
    await look('metrics');
    await enter('#search', '{ name = "Charge" } | select(span.customer.region)');
    await shows('.traces', /customer\.region[^]*eu-west/);
    const first = await text('.traces code');
    await follow('Next traces');
    assert.notEqual(await text('.traces code'), first);
    await enter('#search', '{ status = ');
    await shows('.problem', 'parse error at line 1');
    await enter('#search', 'abc123abc123abc1');
    await shows('.problem', 'not found');
  },

  async 'shows markup as text'() {
    await open(`${base}/?from=3h`);
    await page.locator('#switch').click();
    await signIn('hostile', adminToken);
    const isText = async (selector) => {
      await shows(selector, markup.slice(2, -1));
      assert.equal(await page.locator('#injected, img').count(), 0, `got elements from spans in ${page.url()}`);
    };
    await isText('.name');
    await click('.name a');
    await click('.name a');
    await isText('h1');
    assert.equal(await page.title(), `${markup} · tempod`);
    await follow('failed');
    await isText('.condition');
    await click('.differences .button');
    await isText('.traces');
    await click('.traces a');
    await isText('.row');
    await isText('#details .callout');
    await shows('#details', 'No link to logs');
    await look('markup');
    for (const view of ['Where the time went', 'Links', 'Difference']) {
      await follow(view);
      await isText('tbody');
    }
    await enter('#search', '{ } | rate() by (name)');
    await page.locator('.plot').focus();
    await isText('.legend');
  },

  async 'has only the rows in sight of 10,000 spans'() {
    await open(`${base}/?tenant=batch&view=traces`);
    await click('.traces a');
    await shows('.summary', '10,000 spans');
    await page.locator('#spans').focus();
    await shows('#rows', '99x file <_>');
    await press('End', 'ArrowRight', 'End');
    await shows('.row[aria-selected=true]', '100x row <_>');
    await press('ArrowRight', 'End');
    await shows('.row[aria-selected=true]', 'row 9899');
    const rows = await page.locator('.row').count();
    assert.ok(rows < 100, `got ${rows} rows, want fewer than 100`);
    await press('ArrowLeft', 'z');
    await look('large');
    await press('ArrowLeft');
    await inAddress('fold=');
    await open(page.url());
    await shows('.row[aria-selected=true][aria-expanded=false]', 'file 98');
    await shows('#zoom', 'Whole trace');
    await page.locator('#find').fill('row 5000');
    await shows('#found', '1 found');
    await shows('#details', 'row 5000');
    const median = await page.locator('#spans').evaluate((tree) => Array.from({ length: 51 }, (_, i) => {
      const start = performance.now();
      tree.scrollTop = i * 5000;
      tree.onscroll();
      tree.lastChild.lastChild.getBoundingClientRect();
      return performance.now() - start;
    }).sort((a, b) => a - b)[25]);
    console.log(`   a jump in the waterfall takes ${median.toFixed(1)} ms of script and layout`);
  },

  async 'says how to send spans, and follows them'() {
    await open(`${base}/?tenant=new`);
    await shows('#view pre', `OTEL_EXPORTER_OTLP_ENDPOINT=${otlp}\n`);
    await shows('#view pre', 'X-Scope-OrgID=new,Authorization=');
    await look('empty');
    const send = async (name, id) => {
      const time = `${Date.now() - 5000}000000`;
      const spans = [{ traceId: id.repeat(32), spanId: id.repeat(16), name, startTimeUnixNano: time, endTimeUnixNano: time }];
      const resource = { attributes: [{ key: 'service.name', value: { stringValue: 'hello' } }] };
      const headers = { 'Content-Type': 'application/json', 'X-Scope-OrgID': 'new', Authorization: `Bearer ${adminToken}` };
      const body = JSON.stringify({ resourceSpans: [{ resource, scopeSpans: [{ spans }] }] });
      assert.equal((await fetch(`${otlp}/v1/traces`, { method: 'POST', headers, body })).status, 200);
    };
    await send('first', '1');
    await follow('hello');
    await look('one-span');
    await click('.tabs a:last-child');
    await follow('Follow');
    await send('second', '2');
    await page.locator('.traces tbody tr:first-child', { hasText: 'second' }).waitFor();
  },

  async 'names what a partial result lacks, behind a proxy'() {
    await open(`${limited}?tenant=shop`);
    await shows('.partial', /partial\. Missing: .*series/);
    await look('partial');
    await page.getByRole('link', { name: 'Rings' }).click();
    await page.getByRole('link', { name: 'Ingester ring' }).click();
    await page.waitForURL(`${limited}ingester/ring`);
    await look('ring');
    await page.getByRole('link', { name: 'Process' }).click();
    await page.waitForURL(`${limited}process`);
    await shows('.facts', 'otlp-http');
    await look('process');
    await page.getByRole('link', { name: 'Traces' }).click();
    await page.waitForURL(`${limited}?tenant=shop`).then(loaded);
  },

  async 'keeps the headline when queries fail'() {
    await page.route('**/api/page?*', (route) => route.fulfill({ status: 502, contentType: 'text/html', body: '<b id=injected>' }));
    await open(`${base}/`);
    await shows('#failure', 'status 502');
    await shows('[role=status]', /^(OK|WARNING|CRITICAL|UNKNOWN) /);
  },
};

for (const [name, run] of Object.entries(scenarios)) {
  try {
    await run();
    assert.deepEqual(problems.splice(0), []);
    console.log(`ok ${name}`);
  } catch (error) {
    console.log(`${await text('main')}\n${page.url()}\n${problems.join('\n')}\nNOT ${name}: ${error.stack}`);
    process.exitCode = 1;
    break; // the later ones need its token
  }
}
await browser.close();
