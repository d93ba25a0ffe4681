// Presses the buttons of the ring pages in a real browser. Arguments: base URL, admin token, folder for pictures.
// Run by TestInABrowser with NODE_PATH-like resolution from its working folder; exits 1 with what went wrong.
import { createRequire } from 'node:module';
const require = createRequire(process.cwd() + '/');
const { chromium } = require('playwright-core');

const [base, token, pictures] = process.argv.slice(2);
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM || '/usr/bin/chromium',
  args: ['--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync'],
});
let failed = false;
const check = (what, ok) => { console.log((ok ? 'ok ' : 'NOT ') + what); failed ||= !ok; };

try {
  for (const [theme, js] of [['light', false], ['dark', false]]) {
    const page = await browser.newPage({ colorScheme: theme, javaScriptEnabled: js, viewport: { width: 1200, height: 900 } });
    const problems = [];
    page.on('console', m => { if (m.type() === 'error') problems.push(m.text()); });
    page.on('requestfailed', r => problems.push(r.url()));
    for (const path of ['/ingester/ring', '/live-store/ring', '/partition-ring', '/memberlist']) {
      const r = await page.goto(base + path);
      check(`${theme} ${path} answers 200 without script`, r.status() === 200);
      if (pictures) await page.screenshot({ path: `${pictures}/${theme}${path.replaceAll('/', '-')}.png`, fullPage: true });
    }
    check(`${theme}: nothing refused by the content policy, nothing loaded from elsewhere: ${problems}`, problems.length === 0);
    await page.close();
  }

  const page = await browser.newPage({ javaScriptEnabled: false, viewport: { width: 1280, height: 800 } });
  const shows = async (text) => (await page.locator('main').innerText()).includes(text);
  const submit = async (secret) => {
    await page.getByLabel('Reason').fill('the machine burned down');
    await page.getByLabel('Admin token').fill(secret);
    for (const force of await page.getByLabel('Force').all()) await force.check();
    await page.locator('form button').click();
  };
  for (const path of ['/partition-ring', '/ingester/ring']) {
    await page.goto(base + path);
    const boxes = await Promise.all((await page.locator('td a').all()).map(link => link.boundingBox()));
    check(`${path} has its controls in sight`, boxes.length > 0 && boxes.every(box => box && box.x + box.width < 1280));
  }
  const phone = await browser.newPage({ javaScriptEnabled: false, viewport: { width: 375, height: 700 } });
  for (const [path, parts] of [['/partition-ring', 'td a, td.next'], ['/ingester/ring', 'td a'],
    ['/ingester/ring?forget=ingester-zone-b-1', 'td, button']]) {
    await phone.goto(base + path);
    const boxes = await Promise.all((await phone.locator(parts).all()).map(part => part.boundingBox()));
    check(`${path} fits a phone`, boxes.length > 0 && boxes.every(box => box && box.x + box.width <= 375));
    if (pictures) await phone.screenshot({ path: `${pictures}/phone${path.replaceAll(/\W/g, '-')}.png`, fullPage: true });
  }
  await page.locator('tr', { hasText: 'ingester-zone-b-1' }).getByText('Forget…').click();
  check('the form shows the checks before its button', await shows('older than the timeout'));
  await submit('this is not the token');
  check('a wrong token is refused in words', await shows('wrong token'));
  await submit(token);
  check('the result is shown', await shows('Done. 1 of 1 nodes'));
  const reloaded = await page.reload();
  check('a reload posts nothing', reloaded?.request().method() === 'GET' && await shows('Done. 1 of 1 nodes'));
  await page.getByText('Back to the ring').click();
  check('and the member is gone from the ring', !(await shows('ingester-zone-b-1')));

  await page.goto(base + '/partition-ring');
  await page.getByText('Deactivate…').first().click();
  await submit(token);
  const parts = await (await page.request.get(base + '/partition-ring?format=json')).json();
  check('partition 0 is INACTIVE', parts.partitions.find(p => p.id === 0).state === 3);

  await page.setContent(`<form method=post action="${base}/ingester/ring"><input name=forget value=ingester-zone-a-0><input name=reason value=x><input name=token value="${token}"><button>go</button></form>`);
  await page.locator('button').click();
  const ring = await (await page.request.get(base + '/ingester/ring?format=json')).json();
  check('a form on a foreign page changes nothing', ring.shards.some(s => s.id === 'ingester-zone-a-0'));
} catch (e) {
  console.log('NOT ' + e);
  failed = true;
}
await browser.close();
process.exit(failed ? 1 : 0);
