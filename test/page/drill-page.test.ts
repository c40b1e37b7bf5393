/** Tests a drill's result in a browser, both as the editor's page and as the standalone HTML file. */
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import type { Page } from 'playwright-core';
import { isDrillRequest, pageStateVersion, type ShownDrill } from '../../client/webview/drill/messages';
import { htmlOf } from '../../lab/drill/picture/document';
import { pictureOf } from '../../lab/drill/picture/picture';
import {
  look,
  lookWithNames,
  lostGames,
  mnesiaStaysSplit,
  node,
  type Story,
  scenario,
  storyOf,
  twoLeaders,
} from '../support/drill-stories';
import { closeBrowser, openPage, openStatic, type PageOptions, picture, themeNames, violations, violationsIn } from './browser';
import { outdatedNotice } from './samples';

after(closeBrowser);

const draw = ({ history, result }: Story, source = 'if leader == node(), do: lead(state)') => pictureOf(history, result, () => source);
const pageState = (story: Story): ShownDrill => ({ format: pageStateVersion, root: 'file:///shop', item: 'drill', picture: draw(story) });
const open = (state: unknown, opening: PageOptions = {}) => openPage({ kind: 'drill', state, ...opening });
const overflowOf = (page: Page) => page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);

test('timeline markers have the same numbers as the listed steps, and the keyboard reaches every link and button', async () => {
  const { page, said, complaints } = await open(pageState(twoLeaders()));
  assert.deepEqual(await page.locator('.on-marker:visible').allTextContents(), ['1', '2', '3']);
  assert.deepEqual(await page.locator('.number:visible').allTextContents(), ['1', '2', '3']);
  for (let control = 0; control < 11; control++) for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
  await page.evaluate('say({ type: "ready" })');
  const place = (line: number, path = 'lib/shop/election.ex') => ({ type: 'open-place', path, line });
  assert.deepEqual(said.filter(isDrillRequest), [
    place(3, 'test/netsplit/shop.drill.exs'),
    { type: 'verify-fix' },
    { type: 'run-drill' },
    place(31),
    { type: 'explain-drill', rule: 'drill-invariant' },
    place(44),
  ]);
  await page.getByText('19.2 s to 23.6 s: 2 at once: a, b;').waitFor();
  assert.deepEqual(await page.locator('.on-marker:visible').allTextContents(), ['1', '2', '3', '1']);
  assert.deepEqual(complaints, []);
});

test('the drill page notes that the last run had no result, and survives a reload', async () => {
  const { page, tell, reload } = await open(undefined);
  await tell({ type: 'drill', shown: { ...pageState(twoLeaders()), outdated: outdatedNotice } });
  await page.getByRole('status').getByText(outdatedNotice).waitFor();
  await reload();
  await page.getByRole('heading', { name: /Split brain/ }).waitFor();
});

test('the headline, the fix button and the timeline are on the first screen, in that order', async () => {
  const drawn = draw(twoLeaders());
  const cause = { rule: 'election-without-quorum', message: 'No quorum.', place: { path: 'lib/a.ex', line: 4 }, hasEdit: true };
  const failures = [{ ...drawn.failures[0], headline: 'Two leaders: a and b', possibleCauses: [cause] }];
  const { page, said, asked, tell } = await open(
    { ...pageState(twoLeaders()), picture: { ...drawn, failures } },
    { width: 760, height: 850 },
  );
  const fix = page.getByRole('button', { name: 'Apply the fix' });
  const parts = [page.getByRole('heading', { level: 1, name: 'Two leaders' }), fix, page.locator('figure').first()];
  const tops = [...(await Promise.all(parts.map(async (part) => (await part.boundingBox())!.y))), 820];
  assert.deepEqual(
    tops,
    [...tops].sort((a, b) => a - b),
  );
  await fix.click();
  await asked('fix-cause');
  assert.deepEqual(said.filter(isDrillRequest), [{ type: 'fix-cause', rule: cause.rule, ...cause.place }]);

  const choices = page.getByRole('button', { name: 'Apply this fix' });
  assert.equal(await choices.count(), 0);
  const withTwo = [{ ...drawn.failures[0]!, possibleCauses: [cause, { ...cause, rule: 'leader-never-steps-down' }] }];
  await tell({ type: 'drill', shown: { ...pageState(twoLeaders()), picture: { ...drawn, failures: withTwo } } });
  await choices.nth(1).waitFor();
});

test('a run can be cancelled before and after its first result, and a reload keeps only the result', async () => {
  const { page, tell, asked, reload } = await open(undefined);
  const cancel = page.getByRole('button', { name: 'Cancel' });
  await tell({ type: 'run-status', run: { title: 'Drills in shop', text: 'Compiling <shop>', state: 'running' } });
  await page.getByRole('status').getByText('Compiling <shop>').waitFor();
  const early = [{ text: 'boot passed (preliminary)' }, { text: 'cut (a | b c) failed: Two <leaders>', isFailure: true }];
  await tell({ type: 'run-status', run: { title: 'Drills in shop', text: 'Scenario 3 of 10', state: 'running', early } });
  await page.getByRole('log').locator('strong').getByText('Two <leaders>').waitFor();
  await Promise.all([asked('cancel-run'), cancel.click()]);
  await tell({ type: 'drill', shown: pageState(storyOf([scenario(0, 'cut'), node(0, 'a', 'up'), look(5000, {})])) });
  await page.locator('figure').waitFor();
  await cancel.waitFor();
  await picture(page, 'drill-running-again');
  await reload();
  await page.locator('figure').waitFor();
  assert.equal(await cancel.count(), 0);
});

test('a failure offers the assistant only in an editor with a chat', async () => {
  const { page, tell, asked } = await open(pageState(twoLeaders()));
  const button = page.getByRole('button', { name: 'Investigate with the assistant' });
  await tell({ type: 'run-status', hasChat: true });
  await Promise.all([asked('ask-assistant'), button.click()]);
  await tell({ type: 'run-status', hasChat: false });
  await button.waitFor({ state: 'detached' });
});

test('a drill that checked nothing offers to explore, unless it already explored', async () => {
  const survived = (more = {}) => ({
    ...pageState(twoLeaders()),
    item: '',
    picture: { ...draw(twoLeaders()), status: 'survived', ...more },
  });
  const { page, tell, asked } = await open(survived());
  const button = page.getByRole('button', { name: 'Explore the application' });
  await button.click();
  await asked('explore');
  await tell({ type: 'drill', shown: survived({ isExplored: true }) });
  await button.waitFor({ state: 'hidden' });
});

test('text from the application is escaped, and long text fits a narrow page', async () => {
  const text = `"'><img src=x onerror=alert(1)>${'x'.repeat(200)}`;
  const place = { path: text, line: 1 };
  const { history, result } = storyOf(
    [
      scenario(0, text as never),
      node(0, text, 'up'),
      look(500, { [text]: { ...lookWithNames(text, text, [text]), broken: [text], observed: { error: text } } }),
      { at: 900, type: 'report', node: text, report: { kind: 'crash', module: text, reason: text } },
      { at: 2000, type: 'node', node: text, state: 'exited', reason: text },
    ],
    [{ rule: text, message: text, place, details: [text], steps: [{ at: 900, text, node: text, place }] }],
    text,
  );
  const marked = draw({ history: { ...history, stopped: { why: 'error', message: text } }, result: { ...result, coverage: [text] } }, text);
  const { page, complaints } = await open({ ...pageState(twoLeaders()), picture: marked }, { width: 320 });
  for (const each of [page, await openStatic(htmlOf([marked, marked]), { width: 320 })]) {
    assert.equal(await each.locator('.headline h2').first().textContent(), text);
    assert.equal(await each.locator('img').count(), 0);
    assert.equal(await overflowOf(each), 0);
  }
  assert.deepEqual(complaints, []);
});

test('at any width a span has at most one label, which stays inside it', async () => {
  const page = await openStatic(htmlOf([twoLeaders(), lostGames(), mnesiaStaysSplit()].map((story) => draw(story))));
  for (const width of [320, 560, 700, 900, 1300]) {
    await page.setViewportSize({ width, height: 800 });
    const fits = await page.locator('.failure > figure .plot g:has(> rect):has(> text)').evaluateAll((spans) =>
      spans.flatMap((span) => {
        const boxes = (selector: string) =>
          [...span.querySelectorAll(selector)].map((each) => each.getBoundingClientRect().width).filter(Boolean);
        const labels = boxes('text');
        return labels.length === 0 ? [] : [(labels.length === 1 && labels[0]! <= Math.max(...boxes('rect'))) || span.textContent];
      }),
    );
    assert.deepEqual(new Set(fits), new Set([true]), `at ${width}`);
    // The one duplicated write shows in its node's lane and in the cluster's row.
    assert.equal(await page.locator('.plot .on-duplicated:visible').count(), 2);
    assert.equal(await overflowOf(page), 0);
  }
});

test('the HTML file has no scripts or external resources, follows the colour scheme, and is accessible', async () => {
  const page = await openStatic(htmlOf([twoLeaders(), mnesiaStaysSplit()].map((story) => draw(story))), { theme: 'none' });
  assert.equal(await page.locator('script, link, [src], [href]:not([href^="#"])').count(), 0);
  const backgrounds = new Set<string>();
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme });
    backgrounds.add(await page.evaluate(() => getComputedStyle(document.body).backgroundColor));
    assert.deepEqual(await violations(page), []);
    await picture(page, `drill-file-${colorScheme}`);
  }
  assert.equal(backgrounds.size, 2);
});

for (const theme of themeNames) {
  test(`the page is accessible in ${theme}`, async () => {
    const opened = await open({ ...pageState(twoLeaders()), outdated: outdatedNotice }, { theme, width: 760, height: 720 });
    assert.deepEqual(await violationsIn(theme, opened.page), []);
    await opened.picture(`drill-${theme}`);
  });
}

test('a verification verdict links to its reasons, and is green only when fixed', async () => {
  const place = { path: 'lib/shop/election.ex', line: 31 };
  const cases = [
    ['fixed', 'good', 'Fixed: the drill failed before, and now passes.'],
    ['not-fixed', 'bad', 'Not fixed: the drill still fails.'],
    ['worse', 'bad', 'Worse: the larger side no longer leads.'],
    ['not-reproduced', 'caution', 'Not reproduced: nothing failed before.'],
  ] as const;
  for (const [index, [verdict, tone, conclusion]] of cases.entries()) {
    const opened = await open(pageState(twoLeaders()), {
      theme: index % 2 === 0 ? 'Light Modern' : 'Dark Modern',
      width: 700,
      height: 620,
    });
    const { page, tell, asked } = opened;
    const reasons = [{ message: '`leader?/0` returns <b>false</b>.', ...place }];
    const checks = [{ name: 'one leader', before: 'failed', after: 'passed' }];
    const verification = { verdict, conclusion, reasons, against: 'HEAD (1a2b3c4)', checks };
    await tell({ type: 'run-status', run: { title: 'Verify my fix: one leader', text: conclusion, state: 'ended', verification } });
    const status = page.locator(`.run-status .callout.${tone}`);
    await status.getByText('returns <b>false</b>').waitFor();
    await Promise.all([asked('open-reason'), status.getByRole('button', { name: 'lib/shop/election.ex:31' }).click()]);
    assert.equal(await page.getByRole('button', { name: 'another commit' }).count(), verdict === 'not-reproduced' ? 1 : 0);
    assert.deepEqual(await violations(page), []);
    await opened.picture(`verdict-${verdict}`);
  }
});
