// node search.mjs MODULES SITE [PICTURES]: opens the built site in Chromium, and checks its search and its width on a phone.
import {execFileSync} from "node:child_process";
import {existsSync, readFileSync} from "node:fs";
import {createServer} from "node:http";
import {createRequire} from "node:module";
import {extname, join, resolve} from "node:path";

const [modules, site, pictures] = process.argv.slice(2);
const {chromium} = createRequire(resolve(modules) + "/")("playwright-core");
const wanted = {
  "OOMKilled": "recipes/troubleshooting/",
  "too many unhealthy instances": "recipes/troubleshooting/",
  "429": "recipes/troubleshooting/",
  "scale down": "recipes/scale/",
  "Grafana": "recipes/connect/",
};
const types = {".html": "text/html", ".css": "text/css", ".js": "text/javascript", ".svg": "image/svg+xml"};
const server = createServer((request, response) => {
  const file = join(site, new URL(request.url, "http://localhost").pathname.replace(/\/$/, "/index.html"));
  response.writeHead(existsSync(file) ? 200 : 404, {"Content-Type": types[extname(file)] ?? "application/json"});
  response.end(existsSync(file) ? readFileSync(file) : "");
});
await new Promise((listens) => server.listen(0, "127.0.0.1", listens));
const base = `http://127.0.0.1:${server.address().port}/`;
const browser = await chromium.launch({executablePath: execFileSync("which", ["chromium"], {encoding: "utf8"}).trim()});
const page = await browser.newPage({viewport: {width: 1280, height: 800}});
page.setDefaultTimeout(180_000);
const problems = [];
await page.route((url) => !url.href.startsWith(base), (route) => {
  problems.push(`got a request for ${route.request().url()}, want none to other hosts`);
  return route.abort();
});
const picture = (name) => pictures && page.screenshot({path: join(pictures, `${name}.png`)});

for (const [words, want] of Object.entries(wanted)) {
  await page.goto(base);
  await page.locator("input[role=combobox]").waitFor({state: "attached"});
  await page.locator(".md-search__button").click();
  await page.locator("input[role=combobox]").fill(words);
  const results = page.locator("a[href*='?h=']");
  await results.first().waitFor();
  const got = await results.evaluateAll((links) => links.slice(0, 3).map((a) => a.pathname.slice(1)));
  console.log(`${words}: ${got}`);
  if (!got.includes(want)) problems.push(`searching for "${words}": got ${got}, want ${want} among them`);
}
await picture("search");
const indexed = JSON.parse(readFileSync(join(site, "search.json"), "utf8")).items.map((item) => item.location);
const forDevelopers = indexed.filter((location) => /^(decisions|formats|architecture|thresholds)\//.test(location));
if (forDevelopers.length > 0) problems.push(`got ${forDevelopers[0]} in the search, want only the manual`);
if (!indexed.includes("development/")) problems.push("got no list of the pages for developers in the search, want it");
await page.goto(`${base}doctor/clock-skew/`); // the address of a finding that shares a page
await page.waitForURL(`${base}doctor/wrong-clock/#clock-skew`);
for (const width of [1280, 390]) {
  await page.setViewportSize({width, height: 800});
  for (const path of ["", "recipes/partitions/", "commands/ringctl-partition/"]) {
    await page.goto(base + path);
    await picture(`${width}-${path.split("/")[0]}`);
    const got = await page.evaluate(() => document.documentElement.scrollWidth);
    if (got > width) problems.push(`/${path} is ${got} pixels wide, want at most ${width}`);
  }
}
await browser.close();
server.close();
if (problems.length > 0) throw new Error(problems.join("\n"));
