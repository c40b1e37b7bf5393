/** Tests the built design wizard page in a browser. */

import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { isToExtension, type SerializedProjectFacts } from '../../client/webview/messages';
import { forEditor } from '../../core/lab/advice';
import { decide, rivalIn } from '../../design/decide/decide';
import { kindChoices } from '../../design/decide/kind-search';
import { situationFromProject } from '../../design/decide/project';
import { shortlist } from '../../design/decide/shortlist';
import type { Situation } from '../../design/decide/types';
import { capLabel, tradeOffPosition } from '../../design/evaluate/guarantee';
import { reportOf } from '../../design/show/report';
import { closeBrowser, type DesignPage, openPage, themeNames, violations, violationsIn } from './browser';

after(closeBrowser);

const shop: SerializedProjectFacts = { app: 'shop', dependencies: ['ecto_sql', 'postgrex'], files: [] };
const seats = { kind: 'inventory', name: 'seat reservations' };
const cart = { kind: 'cart', runs: ['none'], offline: true };

const headline = ({ page }: DesignPage) => page.getByRole('heading', { level: 1 });

async function overflow({ page }: DesignPage): Promise<{ readonly down: number; readonly right: number }> {
  return page.evaluate(() => {
    const { scrollHeight, clientHeight, scrollWidth, clientWidth } = document.documentElement;
    return { down: scrollHeight - clientHeight, right: scrollWidth - clientWidth };
  });
}

const fiveNodes = { ...seats, runs: ['none'], held: 'moment', nodes: 5 };

/** The size of the editor area in a 1280 × 800 window with the side bar open. */
const editorSize = { width: 915, height: 690 };

const tabsOf = ({ page }: DesignPage) => page.getByRole('tablist', { name: 'Evaluation' }).getByRole('tab');
const openTab = (page: DesignPage, name: string) => tabsOf(page).getByText(name, { exact: true }).click();
const openFolds = ({ page }: DesignPage) =>
  page.locator('main details:not([open]) > summary').evaluateAll((all) => all.map((one) => (one as HTMLElement).click()));
const cutText = ({ page }: DesignPage) => page.locator('.cut').getByRole('img').getAttribute('aria-label');

async function chooseKind({ page }: DesignPage, text: string): Promise<void> {
  await page.getByRole('combobox', { name: 'What is it?' }).click();
  await page.getByRole('option', { name: text }).click();
}

/** Posts the answers to the page and waits until the message is delivered. */
async function show({ page }: DesignPage, answers: Situation): Promise<void> {
  await page.evaluate(
    (data) =>
      new Promise((resolve) => {
        addEventListener('message', resolve, { once: true });
        postMessage(data, '*');
      }),
    { type: 'answers', answers },
  );
}

function reportFor(answers: Situation, project: SerializedProjectFacts = { dependencies: [], files: [] }) {
  return reportOf(decide(answers, situationFromProject(project)), { ...project, files: new Map(project.files) });
}

/** Normalizes text as the page renders it: no backticks, collapsed whitespace. */
const renderedText = (text: string) => text.replaceAll('`', '').replace(/\s+/g, ' ').trim();

function boxes({ page }: DesignPage, selector: string) {
  return page.locator(selector).evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON() as DOMRect));
}

for (const theme of themeNames) {
  test(`in ${theme} axe finds nothing on any tab, with the recommended option or one that is ruled out`, async () => {
    const page = await openPage({ theme, ...editorSize });
    for (const [name, answers] of Object.entries({
      cart,
      losers: { kind: 'presence', count: 500_000 },
      picked: { ...fiveNodes, disks: false, option: 'ra' },
      lesson: { ...seats, partition: 'continue' },
      inventory: fiveNodes,
    })) {
      await show(page, answers);
      assert.deepEqual(await violationsIn(theme, page.page), [], name);
      await page.picture(`design ${theme} ${name}`);
    }
    for (const tab of (await tabsOf(page).all()).slice(1)) {
      await tab.click();
      const name = await tab.innerText();
      await page.picture(`design ${theme} ${name}`);
      await openFolds(page);
      assert.deepEqual(await violationsIn(theme, page.page), [], name);
      assert.equal((await overflow(page)).right, 0, name);
    }
    await page.page.getByRole('combobox').click();
    await page.page.getByRole('listbox').waitFor();
    assert.deepEqual(await violationsIn(theme, page.page), []);
    assert.deepEqual(page.complaints, []);
  });
}

test('with forced colours, the picked option and the side that accepts writes remain distinguishable', async () => {
  const page = await openPage({ theme: 'Light Modern', ...editorSize, state: { answers: fiveNodes } });
  await page.page.emulateMedia({ forcedColors: 'active' });
  const styleOf = (selector: string, property: string) =>
    page.page
      .locator(selector)
      .first()
      .evaluate((one, name) => getComputedStyle(one).getPropertyValue(name), property);
  assert.notEqual(
    await styleOf(':checked ~ .marker', 'background-color'),
    await styleOf('input:not(:checked) ~ .marker', 'background-color'),
  );
  assert.notEqual(await styleOf(':checked ~ .marker', 'background-color'), await styleOf(':checked ~ .marker', 'color'));
  assert.notEqual(await styleOf('.node.accepted', 'fill'), await styleOf('.node.fail', 'fill'));
  assert.deepEqual(await violations(page.page, false), []);
  await page.picture('design forced colours');
});

test('for every kind, the part above the tabs has the decision, its reason and runner-up, each loss, caution and the limit, and no score or chart', async () => {
  const page = await openPage(editorSize);
  for (const { id: kind } of kindChoices) {
    for (const answers of [{ kind }, { kind, runs: ['none'], nodes: 5 }, { kind, partition: 'continue' }]) {
      await show(page, answers);
      const name = JSON.stringify(answers);
      const { selected, decision, evaluation, inferences } = reportFor(answers);
      const { guarantee } = selected;
      const text = renderedText((await page.page.locator('.design > :not(.parts)').allInnerTexts()).join(' '));
      const lesson = decision.nothingFits?.lesson;
      const runnerUp = decision.chosen ? undefined : rivalIn(decision);
      const warnings = [capLabel(guarantee), selected.why, runnerUp && `Runner-up: ${runnerUp.name}`, evaluation.limit, ...inferences];
      for (const part of [selected.sentence, ...(decision.nothingFits ? [lesson?.reason] : warnings)])
        assert.ok(text.includes(renderedText(forEditor(part ?? ''))), `${name}: ${part}`);
      assert.equal((await overflow(page)).right, 0, name);
      if (decision.nothingFits) continue;
      assert.doesNotMatch(text, /\s(?:[a-z_]+[?!]?\/\d|@\w)|the generated code (?!fits|does not fit)|\/10|Shortlist|Normal latency/, name);
      assert.deepEqual(
        (await page.page.locator('.losses li').allInnerTexts()).map(renderedText),
        evaluation.losses.map(renderedText),
        name,
      );
      assert.equal(await page.page.locator('.actions vscode-button').count(), 1, name);
      const tab = renderedText(await page.page.locator('#parts-panel').innerText());
      for (const part of [guarantee.scope, guarantee.partitionCost, guarantee.latency])
        assert.ok(tab.includes(renderedText(forEditor(part))), `${name}: ${part}`);
    }
  }
});

test('at full width and beside the chat, the first screen has the question, the decision, the picture, the losses and the button', async () => {
  for (const width of [1440, 640]) {
    const page = await openPage({ width, height: 900 });
    for (const answers of [{ ...seats, runs: ['none'], nodes: 5 }, { kind: 'cart', offline: true }, { kind: 'cache' }]) {
      await show(page, { runs: ['postgres'], network: 'private', ...answers });
      const [actions] = await boxes(page, '.actions');
      const parts = await boxes(page, '.question, h1, .cut, .losses');
      assert.equal(parts.length, 4);
      assert.ok(actions!.bottom <= 900 && parts.every(({ bottom }) => bottom <= actions!.top), `${answers.kind} at ${width}`);
      assert.equal(await page.page.locator('.standing').innerText(), 'Recommended so far');
    }
  }
});

test('at full width and beside the chat, only the page scrolls, and no answer or label sticks out of its box', async () => {
  const page = await openPage({ width: 640, height: 690 });
  const faults = () =>
    page.page.evaluate(() => {
      const scrolls = (one: Element) =>
        /auto|scroll|hidden/.test(getComputedStyle(one).overflowY) && one.scrollHeight > one.clientHeight + 1;
      const boxes = document.querySelectorAll('.question, .choice, .answered, .cap-switch label, .frame, .side, .losses, .actions');
      const inner = [...document.querySelectorAll('main :not(.quiet-caption)')].filter(scrolls);
      return [...inner, ...[...boxes].filter((one) => one.scrollWidth > one.clientWidth + 1)].map(({ className }) => className);
    });
  for (const [width, known] of [
    [1440, { runs: ['postgres'], network: 'private' }],
    [640, { runs: ['postgres'], network: 'private' }],
    [640, {}],
  ] as const) {
    await page.page.setViewportSize({ width, height: 690 });
    for (const { id: kind } of kindChoices) {
      await show(page, { kind, ...known });
      assert.deepEqual(await faults(), [], `${kind} at ${width}`);
    }
  }
  await show(page, fiveNodes);
  await openTab(page, 'Code');
  assert.deepEqual(await faults(), []);
});

test('an assumption that risks data stays in sight while another question is open, and More questions takes the load of a cache', async () => {
  const design = await openPage({ state: { answers: { kind: 'cache', runs: ['postgres'], network: 'private' } } });
  const { page } = design;
  await page.locator('.assumed').getByText('The data may be lost or rebuilt').waitFor();
  await page.getByRole('button', { name: 'A moment' }).click();
  await headline(design).getByText('broadcast').waitFor();
  await page.locator('.provisos').getByText('changes a second').waitFor();
  await page.getByText('More questions').click();
  await page.getByRole('button', { name: 'How many changes a second, at peak?' }).click();
  await page.keyboard.type('50\n');
  await page.locator('.chips').getByText('50 changes a second').waitFor();
  await show(design, { kind: 'counter', runs: ['postgres'], regions: true });
  await page.locator('.verdict .caution').getByText('assumes that a deploy may lose it').waitFor();
});

test('the trade-off plot positions each shortlisted option correctly, without overlapping labels down to 320 px', async () => {
  const page = await openPage();
  for (const width of [1280, 720, 320]) {
    await page.page.setViewportSize({ width, height: 800 });
    for (const { id: kind } of kindChoices) {
      await show(page, { kind });
      const name = `${kind} at ${width}`;
      const options = shortlist(decide({ kind }));
      const labels = await boxes(page, '.candidate > span');
      assert.equal(labels.length, 2 * options.length, name);
      for (const [index, one] of labels.entries()) {
        for (const other of labels.slice(index + 1))
          assert.ok(one.right <= other.left || other.right <= one.left || one.bottom <= other.top || other.bottom <= one.top, name);
      }
      const positions = options.flatMap(({ guarantee }) => tradeOffPosition(guarantee) ?? []);
      const [rows, markers] = [await boxes(page, '.plot .candidate'), await boxes(page, '.plot .marker')];
      assert.equal(markers.length, positions.length, name);
      for (const [index, { left, width: size }] of markers.entries()) {
        const row = rows[index] as DOMRect;
        assert.ok(Math.abs((left - row.left) / (row.width - size) - (positions[index] as number)) < 0.01, name);
      }
      assert.equal((await overflow(page)).right, 0, name);
    }
  }
});

test('the partition diagram reflects the node count, voters and external service, including a single node', async () => {
  const page = await openPage();
  const cases: readonly (readonly [Situation, text: RegExp, writing: number, failing: number])[] = [
    [
      fiveNodes,
      /^5 voters, cut 3 \| 2\. Majority side: Reads are current\. Writes succeed\. Minority side: Reads fail\. Writes fail\.$/,
      3,
      2,
    ],
    [{ ...fiveNodes, nodes: 120, option: 'ra' }, /^5 voters of 120 nodes, cut 3 \| 2\./, 3, 2],
    [{ ...fiveNodes, nodes: 2, option: 'ra' }, /^2 voters, cut 1 \| 1\. No majority: Reads fail\. Writes fail\./, 0, 2],
    [{ ...fiveNodes, nodes: 1, option: 'ra' }, /^1 voter, nothing to cut\./, 1, 0],
    [{ ...seats, nodes: 5 }, /^5 nodes, cut 3 \| 2\. The data is in Postgres\. Side that reaches Postgres: .*Side that is cut off: /, 3, 2],
    [{ ...seats, nodes: 1 }, /^1 node, cut off\. The data is in Postgres\. Side that is cut off: /, 0, 1],
    [{ ...cart, nodes: 4 }, /^4 nodes, cut 3 \| 1\..* Minority side: Reads may be stale\. Writes succeed\.$/, 4, 0],
    [{ ...cart, nodes: 3000, option: 'delta-crdt' }, /^3,000 nodes, cut 1,501 \| 1,499\./, 14, 0],
  ];
  for (const [answers, text, writing, failing] of cases) {
    await show(page, answers);
    assert.match((await cutText(page)) ?? '', text);
    assert.deepEqual(
      [await page.page.locator('.node.accepted').count(), await page.page.locator('.node.fail').count()],
      [writing, failing],
      String(text),
    );
  }
});

test('assumed and optional questions can be answered, and the partition diagram updates', async () => {
  const page = await openPage({ state: { answers: seats } });
  await page.page.getByRole('button', { name: 'How many nodes will there be? Assumed: 3 nodes' }).click();
  await page.page.keyboard.type('5\n');
  await page.page.getByRole('button', { name: 'How many nodes will there be? 5 nodes' }).click();
  await page.page.keyboard.type('7\n');
  assert.match((await cutText(page)) ?? '', /^7 nodes, cut 4 \| 3\./);
  await page.page.getByText('More questions').click();
  await page.page.getByRole('button', { name: 'Do the nodes run in several regions or data centres?' }).click();
  await page.page.getByRole('button', { name: 'Yes', exact: true }).click();
  await page.page
    .getByRole('button', { name: 'Do the nodes run in several regions or data centres? The nodes run in several regions' })
    .waitFor();
});

test('another option can be picked by keyboard or in the comparison, is used by the buttons, and can be reverted', async () => {
  const page = await openPage({ state: { answers: fiveNodes } });
  const { keyboard } = page.page;
  const standing = page.page.locator('.verdict');
  const visited = new Set<string>();
  const options = shortlist(decide(fiveNodes));
  await page.page.getByRole('radio', { name: /^Raft with :ra: \d+ of 10, recommended; CP, linearizable$/, checked: true }).focus();
  for (const _ of options) {
    await keyboard.press('ArrowDown');
    const option = await page.page.locator('input:focus:checked').inputValue();
    visited.add(option);
    assert.equal(await headline(page).innerText(), renderedText(reportFor({ ...fiveNodes, option }).selected.sentence));
    assert.match(await standing.innerText(), option === 'ra' ? /Recommended so far/ : /Your choice[\s\S]*^Not .*Back to Raft with :ra$/m);
  }
  assert.equal(visited.size, options.length);

  await openTab(page, 'Options');
  await page.page.getByRole('button', { name: 'Pick CRDT with delta_crdt' }).click();
  await page.page.locator('.verdict').getByText('AP, eventual').waitFor();
  await page.page.getByRole('button', { name: 'Pick Postgres', exact: true }).click();
  const picked = { ...fiveNodes, network: 'private', disks: true, offline: false, option: 'postgres' };
  await show(page, picked);
  for (const name of ['Create the files', 'Save the decision', 'Simulate a partition'])
    await page.page.getByRole('button', { name }).click();
  await page.asked('simulate');
  for (const type of ['create-files', 'save', 'simulate'] as const)
    assert.deepEqual(
      page.said.find((message) => message.type === type),
      { type, answers: picked },
    );
  await page.reload();
  await page.page.getByRole('button', { name: 'Picked Postgres', pressed: true }).waitFor();
  await page.page.getByRole('button', { name: 'Back to Raft with :ra' }).press('Enter');
  assert.match(await page.page.locator('.standing').innerText(), /^Recommended/);
  assert.equal(await page.page.locator(':focus').innerText(), 'Options');

  await show(page, { ...fiveNodes, disks: false });
  await openTab(page, 'Decision');
  await page.page.getByRole('radio', { name: 'Raft with :ra: ruled out' }).click();
  assert.match(await standing.innerText(), /^Not recommended: it fails a requirement\./m);
  // Changing the use case must reset the pick, although Raft is also a (non-recommended) option for carts.
  await chooseKind(page, 'Shopping cart');
  assert.match(await page.page.locator('.standing').innerText(), /^Recommended/);
});

test('the tabs contain the whole evaluation and every generated file, and work with the arrow keys', async () => {
  const textsOf = (value: unknown): readonly string[] =>
    typeof value === 'string' ? [value] : typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsOf) : [];
  const page = await openPage({ width: 400 });
  for (const answers of [fiveNodes, cart, { kind: 'state', option: 'delta-crdt' }, { kind: 'cluster', nodes: 120 }]) {
    await show(page, answers);
    const { evaluation, code } = reportFor(answers);
    assert.deepEqual(await tabsOf(page).allInnerTexts(), ['Decision', 'Options', 'Code', 'Plan']);
    await openTab(page, 'Code');
    const files = await page.page.getByRole('tablist', { name: 'Files' }).getByRole('tab').all();
    assert.equal(files.length, code.files.length);
    for (const [index, tab] of files.entries()) {
      await tab.click();
      assert.equal(await page.page.locator('.files pre').textContent(), code.files[index]?.text);
    }
    await tabsOf(page).first().focus();
    let text = '';
    for (const _ of await tabsOf(page).all()) {
      await page.page.keyboard.press('ArrowRight');
      assert.equal(await page.page.locator(':focus').getAttribute('aria-selected'), 'true');
      await openFolds(page);
      text += ` ${renderedText((await page.page.locator('#parts-panel').textContent()) ?? '')}`;
      assert.equal((await overflow(page)).right, 0);
    }
    const { option: _, losses: _losses, limit: _limit, options, algorithms, ...rest } = evaluation;
    const compared = options.map(({ name, why, pros, cons }) => [name, why, pros, cons]);
    for (const part of textsOf([
      rest,
      code.notes.map(({ text }) => text),
      code.tested?.text,
      compared,
      algorithms.map(({ option: _option, ...verdict }) => verdict),
    ]))
      assert.ok(text.includes(renderedText(part)), part);
  }
});

test('the use case field matches common search words', async () => {
  const page = await openPage();
  const field = page.page.getByRole('combobox', { name: 'What is it?' });
  const words = {
    inventory: 'inventory',
    offline: 'cart',
    singleton: 'leader',
    cron: 'job',
    Raft: 'state',
    crdt: 'state',
    'a cron job': 'job',
    invent: 'inventory',
  };
  for (const [word, kind] of Object.entries(words)) {
    await field.fill(word);
    await field.press('Enter');
    assert.equal(await field.inputValue(), kindChoices.find(({ id }) => id === kind)?.text, word);
  }
  await field.fill('qqq');
  await page.page.getByRole('status').getByText('No use case matches.').waitFor();
  await field.press('Escape');
  assert.equal(await field.inputValue(), 'Stock, seats, quotas');
  await field.fill('raft');
  await field.press('ArrowDown');
  const second = await page.page.getByRole('option').nth(1).locator('strong').innerText();
  await field.press('Enter');
  assert.equal(await field.inputValue(), second);
});

test('choosing a use case gives a recommendation, and questions can be answered by keyboard and changed later', async () => {
  const page = await openPage();
  await headline(page).getByText('CAP Design Wizard').waitFor();
  assert.deepEqual(await violations(page.page), []);
  await chooseKind(page, 'Shopping cart');
  await headline(page).getByText('Postgres').or(headline(page).getByText('DeltaCrdt')).waitFor();
  const { keyboard } = page.page;
  const questions: string[] = [];
  const open = page.page.locator('.question legend');
  while ((await open.count()) > 0) {
    questions.push(await open.innerText());
    const focused = await page.page.locator('.question :is(legend, input):focus').count();
    if (questions.length > 1) assert.equal(focused, 1, 'the focus goes on to the next question');
    await open.focus();
    await keyboard.press('Tab');
    // Tab to "I do not know", the last control of each question.
    while (!(await page.page.evaluate(() => document.activeElement?.textContent?.includes('I do not know')))) await keyboard.press('Tab');
    await keyboard.press('Enter');
    assert.ok(questions.length <= 5, questions.join(' '));
  }
  assert.ok(questions.length > 0 && new Set(questions).size === questions.length);
  // Each skipped question shows the answer that is assumed.
  for (const question of questions)
    await page.page
      .locator('.assumed')
      .getByRole('button', { name: `${question} Assumed: ` })
      .waitFor();

  await page.page.getByRole('button', { name: 'What do you already run?' }).click();
  await page.page.getByRole('checkbox', { name: 'Postgres' }).locator('xpath=..').click();
  await headline(page).getByText('Postgres').waitFor();
  await page.page.getByRole('checkbox', { name: 'Postgres' }).locator('xpath=..').click();
  await headline(page).filter({ hasNotText: 'Postgres' }).waitFor();
  await page.page.getByRole('button', { name: 'No database or service' }).click();
  await page.page.locator('.answered', { hasText: 'No database or service' }).waitFor();
});

test('the empty page lists every use case, and picking one moves the focus to the decision', async () => {
  const page = await openPage(editorSize);
  await page.page.getByText('Reading the project…').waitFor();
  await show(page, {});
  assert.deepEqual(
    await page.page.locator('.use-cases strong').allInnerTexts(),
    kindChoices.map(({ text }) => text),
  );
  await page.page.getByRole('button', { name: 'Shopping cart' }).press('Enter');
  assert.equal(await page.page.locator('h1:focus').innerText(), renderedText(reportFor({ kind: 'cart' }).selected.sentence));
});

test('a number field accepts thousands separators and shows an error for invalid input', async () => {
  const page = await openPage({ state: { answers: { ...cart, nodes: 3 } } });
  await page.page.locator('.answered', { hasText: '3 nodes' }).click();
  const field = page.page.getByRole('textbox', { name: 'How many nodes will there be?' });
  for (const wrong of ['0', 'many', '-3', '1e99']) {
    await field.fill(wrong);
    await page.page.locator('.note.error', { hasText: 'Expected a number from 1 to' }).waitFor();
    await field.press('Enter');
    assert.equal(await field.getAttribute('aria-invalid'), 'true', wrong);
  }
  await field.fill('2.5');
  await page.page.locator('.note.error', { hasText: 'Expected a whole number of nodes' }).waitFor();
  await field.fill('1,200');
  await field.press('Enter');
  await page.page.locator('.answered', { hasText: '1,200 nodes' }).waitFor();
});

test('the project prefills answers and module names, and the buttons send the current answers', async () => {
  const page = await openPage({ state: { answers: { ...seats, nodes: 5, held: 'moment' } } });
  await page.tell({ type: 'project', project: shop });
  await page.page.locator('.answered', { hasText: 'Postgres' }).waitFor();
  await openTab(page, 'Code');
  const colourOf = (text: string) =>
    page.page
      .locator('.files .token')
      .getByText(text)
      .first()
      .evaluate((one) => getComputedStyle(one).color);
  assert.equal(new Set(await Promise.all(['defmodule', 'Shop', '"""'].map(colourOf))).size, 3);
  assert.match(await page.page.locator('.code .file-head').innerText(), /^lib\/shop\/seat_reservations\.ex\s/);
  for (const name of ['Create the files', 'Save the decision', 'Copy']) await page.page.getByRole('button', { name }).click();
  await chooseKind(page, 'Shopping cart');
  await page.page.locator('.answered', { hasText: 'Postgres' }).click();
  await page.page.getByRole('checkbox', { name: 'Postgres' }).locator('xpath=..').click();
  await page.page.getByRole('button', { name: 'Simulate a partition' }).click();
  await page.asked('simulate');
  const answers = { app: 'shop', runs: ['postgres'], ...seats, nodes: 5, held: 'moment' };
  assert.deepEqual(
    page.said.filter(({ type }) => type !== 'copy' && type !== 'name' && type !== 'answered' && type !== 'plan'),
    [
      { type: 'ready' },
      { type: 'create-files', answers },
      { type: 'save', answers },
      { type: 'simulate', answers: { app: 'shop', nodes: 5, kind: 'cart', runs: ['none'] } },
    ],
  );
  assert.match((await page.asked('copy')).text, /^defmodule Shop\.SeatReservations do/);
  for (const message of page.said) assert.ok(isToExtension(message));
});

test('answers inferred from the project survive a reload without being resent', async () => {
  const page = await openPage({ state: { answers: seats } });
  await page.tell({ type: 'project', project: { ...shop, dependencies: ['libcluster'] } });
  await headline(page).getByText('Raft').waitFor();
  await page.reload();
  assert.match(await headline(page).innerText(), /Raft/);
  await page.page.getByRole('button', { name: 'Save the decision' }).click();
  await page.asked('save');
  assert.deepEqual(page.said.at(-1), { type: 'save', answers: { ...seats, app: 'shop', network: 'private', runs: ['none'] } });
});

test('a narrow page keeps its buttons in view, and the next change clears the reopened notice', async () => {
  for (const theme of themeNames.slice(0, 2)) {
    const notice = '“Seat reservations” was saved as “Raft with :ra”. Today’s advice differs: Netsplit recommends “Postgres”.';
    const answers = { ...seats, runs: ['postgres'], network: 'private', option: 'ra' };
    const page = await openPage({ theme, ...editorSize, width: 500, state: { answers, notice } });
    await page.page.getByText(notice).waitFor();
    await page.picture(`design reopened ${theme}`);
    for (const { top, bottom } of await boxes(page, '.question legend, .actions')) assert.ok(top >= 0 && bottom <= editorSize.height);
    await page.page.getByRole('button', { name: 'Back to Postgres' }).click();
    assert.equal(await page.page.getByText(notice).count(), 0);
  }
});

test('a narrow page is unchanged after a reload, and a corrupt saved state opens an empty wizard', async () => {
  const page = await openPage({ width: 600, state: { answers: seats } });
  await page.page.getByRole('textbox', { name: 'What do you call it?' }).fill('boxes at the opera');
  await headline(page).getByText('boxes at the opera').waitFor();
  const seen = await page.page.locator('#page').innerText();
  await page.reload();
  assert.equal(await page.page.locator('#page').innerText(), seen);
  assert.equal((await overflow(page)).right, 0);
  assert.deepEqual(await violations(page.page), []);
  await page.picture('design narrow');
  for (const state of ['x', 5, [], { answers: 7, fromProject: 7, tab: 7, file: [] }, { answers: { kind: 'nothing', nodes: 'many' } }]) {
    const damaged = await openPage({ state });
    await headline(damaged).getByText('CAP Design Wizard').waitFor();
    assert.deepEqual(damaged.complaints, []);
  }
});

test('markup in a name is escaped, and malformed messages are ignored', async () => {
  const markup = '<img src=x onerror="window.broken=1"><b>&lt;i&gt;</b>';
  const page = await openPage();
  await page.tell({ type: 'answers', answers: { kind: 'inventory', name: markup } });
  await page.page.getByText(markup).first().waitFor();
  for (const tab of [...(await tabsOf(page).all())].reverse()) {
    await tab.click();
    assert.equal(await page.page.locator('#page :is(img, b, i)').count(), 0, await tab.innerText());
  }
  const before = await page.page.locator('#page').innerText();
  for (const message of [{ type: 'answers', answers: 5 }, { type: 'project' }, { type: 'toString', answers: {} }, {}])
    await page.tell(message);
  await page.tell({ type: 'answers', answers: { kind: 'inventory', name: markup } });
  assert.equal(await page.page.locator('#page').innerText(), before);
  assert.equal(await page.page.evaluate(() => 'broken' in window || document.querySelector('#page :is(img, b, i)') !== null), false);
  assert.deepEqual(page.complaints, []);
  for (const message of [undefined, null, 'ready', [], { type: 'copy' }, { type: 'save', answers: 'x' }, { type: 'constructor' }])
    assert.equal(isToExtension(message), false, JSON.stringify(message));
});

test('a saved state in answers format 1 shows its current class and old answers, and opens the other classes', async () => {
  const classes = [
    { name: 'stock', kind: 'inventory' },
    { name: 'carts', kind: 'cart', conflicts: 'sets' },
  ];
  const page = await openPage({ state: { version: 1, answers: { version: 1, name: 'Shop', cluster: {}, classes }, current: 1 } });
  await page.page.getByRole('heading', { name: 'Kept from answers format 1' }).waitFor();
  await page.page.getByText('conflicts: sets').waitFor();
  assert.deepEqual(await page.asked('open'), { type: 'open', answers: { design: 'Shop', name: 'stock', kind: 'inventory' } });
});

for (const theme of ['Light Modern', 'Dark Modern'] as const) {
  test(`in ${theme} the page suggests alternatives when nothing fits, and the general questions when no use case matches`, async () => {
    const page = await openPage({ theme, ...editorSize });
    const button = (name: string) => page.page.getByRole('main').getByRole('button', { name });
    await show(page, { kind: 'lock', runs: ['embedded'], disks: false });
    assert.equal(await headline(page).innerText(), 'Nothing fits well here.');
    assert.equal(await button('Create the files').count(), 0);
    assert.deepEqual(await violations(page.page), []);
    await page.picture(`design ${theme} unfit`);
    await page.page.getByText('What stands in the way').click();
    await button('Claim with an expiry').click();
    await page.picture(`design ${theme} unfit picked`);
    await button('Back to what would fit').click();
    await button('If you run Postgres').click();
    assert.match(await headline(page).innerText(), /^Lock each key in Postgres/);
    await show(page, { kind: 'cluster', regions: true });
    await page.page.getByRole('combobox').fill('qqq');
    await page.picture(`design ${theme} unmatched`);
    await page.page.getByRole('option', { name: 'Answer the general questions' }).click();
    assert.match(await page.page.getByRole('combobox').inputValue(), /^Replicated state/);
  });
}

test('the CAP question is visible from the start, and changing its answer replaces a picked option', async () => {
  const design = await openPage({ theme: 'Light Modern', ...editorSize, state: { answers: { kind: 'state', option: 'khepri' } } });
  await design.page.getByRole('radio', { name: /^Consistency/, checked: true }).waitFor();
  await design.page.getByText('It goes on').click();
  assert.match(await headline(design).innerText(), /DeltaCrdt/);
  assert.match(await design.page.locator('.verdict .caution').innerText(), /assumes that a deploy may lose it/);
  assert.match(await design.page.locator('.losses li').first().innerText(), /^Everything, if all nodes stop/);
  await show(design, { kind: 'ids' });
  assert.equal(await design.page.locator('.cap-switch').count(), 0);
});

test('a design that is neither CP nor AP assumes no side, and the headline says if the chosen one is not worth its cost', async () => {
  const design = await openPage({ ...editorSize, state: { answers: { kind: 'last-seen', runs: ['none'] } } });
  await design.page.getByText('Not chosen').waitFor();
  await design.page.getByText('It refuses writes').click();
  assert.match(await headline(design).innerText(), /No CP design is worth its cost here; the nearest is “Postgres”/);
  await design.page.getByRole('button', { name: 'Reset' }).click();
  assert.equal(await design.page.locator('.cap-switch:has(input:focus):not(:has(:checked))').count(), 1);
});

test('in an 800 px window with the side bar, the open question and the button are in sight, and the sides keep clear of their frame', async () => {
  const design = await openPage({ theme: 'Dark Modern', ...editorSize, width: 450 });
  for (const answers of [{ kind: 'cart' }, seats, fiveNodes]) {
    await show(design, answers);
    await design.picture(`design 450 question ${Object.keys(answers).length}`);
    const [question, frame, side, actions] = await boxes(design, '.question, .frame, .side:first-child > strong, .actions');
    assert.ok(question!.bottom <= actions!.top && actions!.bottom <= editorSize.height, JSON.stringify(answers));
    assert.ok(side!.left - frame!.left >= 8);
    assert.equal((await overflow(design)).right, 0);
  }
});

test('the CAP switch keeps the focus and its place on a scrolled page, between a design and a lesson', async () => {
  for (const [width, scroll] of [
    [915, 240],
    [400, 380],
  ] as const) {
    const design = await openPage({ width, height: 600, state: { answers: fiveNodes, tab: 'code' } });
    await design.page.getByRole('radio', { name: /^Consistency/ }).focus();
    await design.page.evaluate((top) => scrollTo(0, top), scroll);
    const [before] = await boxes(design, '.cap-switch');
    for (const [key, picture] of [
      ['ArrowRight', /1 unit, 2 buyers/],
      ['ArrowLeft', /Writes fail/],
    ] as const) {
      await design.page.keyboard.press(key);
      await design.page.evaluate(() => new Promise(requestAnimationFrame));
      assert.match((await cutText(design)) ?? '', picture);
      const [after] = await boxes(design, '.cap-switch:has(:focus:checked)');
      assert.ok(Math.abs(after!.top - before!.top) <= 1, `${width} ${key}: ${before!.top}, ${after!.top}`);
      await design.picture(`design switch ${width} ${key}`);
    }
  }
});

test('the CAP switch and a database change the advice for an inventory, and Reset assumes a side again', async () => {
  const design = await openPage({ state: { answers: { ...seats, runs: ['none'], network: 'private' } } });
  const { page } = design;
  await page.getByRole('radio', { name: /^Availability/ }).click();
  await page.getByRole('heading', { name: 'A share for each node' }).waitFor();
  await page.keyboard.press('ArrowLeft');
  await headline(design).getByText('Raft').waitFor();
  await page.getByRole('button', { name: 'Reset' }).click();
  await page.locator('.cap-switch').getByText('Assumed').waitFor();
  await page.getByRole('button', { name: 'What do you already run?' }).click();
  await page.getByRole('checkbox', { name: 'Postgres' }).locator('xpath=..').click();
  await headline(design).getByText('Postgres').waitFor();
});
