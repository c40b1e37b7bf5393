/** Tests the states of *Test it on real nodes* on the design page. */
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { type TrialDrill, type TrialRun, trialSubjectOf } from '../../client/webview/design/trial-state';
import { isToExtension } from '../../client/webview/messages';
import type { MeasuredSide } from '../../core/picture/types';
import { decide } from '../../design/decide/decide';
import type { Situation } from '../../design/decide/types';
import { reportOf } from '../../design/show/report';
import { closeBrowser, type DesignPage, openPage, violations } from './browser';

after(closeBrowser);

const raft = { kind: 'state', name: 'prices', runs: ['none'], nodes: 5, option: 'ra' };
const crdt = { ...raft, option: 'delta-crdt' };
const passed: TrialDrill = { item: 'drill 1', name: 'no acknowledged write is lost', status: 'passed' };

function measured(reads: MeasuredSide['reads'], writes: MeasuredSide['writes'], headline = 'No violation in 900 calls.'): TrialDrill {
  const sides: MeasuredSide[] = [
    { role: 'majority', nodes: ['b', 'c'], reads: 'current', writes: 'accepted' },
    { role: 'minority', nodes: ['a'], reads, writes },
  ];
  const conclusion = 'The nodes agreed afterwards.';
  const consistency = { level: 'linearizable', headline, calls: 900, violations: 0, sides, conclusion } as const;
  return { item: 'drill 2', name: 'reads are linearizable', status: 'passed', consistency };
}

const ended = (...drills: TrialDrill[]): TrialRun => ({ state: 'ended', text: '', drills });
const button = ({ page }: DesignPage, name: string) => page.getByRole('button', { name });
const cutText = async ({ page }: DesignPage) => (await page.locator('.cut').getByRole('img').getAttribute('aria-label')) ?? '';

async function show(page: DesignPage, run: TrialRun | undefined, text: string, answers: Situation = raft): Promise<void> {
  const decision = decide(answers);
  const subject = trialSubjectOf(decision, reportOf(decision, { dependencies: [], files: new Map() }));
  await page.tell({ type: 'trials', trials: [{ ...subject, run }] });
  await page.page.getByText(text).waitFor();
}

test('the test is offered only for the option that was created, and a run without a measurement keeps the stated picture', async () => {
  const page = await openPage({ state: { answers: raft } });
  const stated = await cutText(page);
  assert.equal(await button(page, 'Test it on real nodes').count(), 0);
  await show(page, undefined, 'Test it on real nodes');
  await button(page, 'Test it on real nodes').click();
  await show(page, { state: 'running', text: 'Scenario 2 of 9', drills: [passed] }, 'Scenario 2 of 9');
  for (const name of ['Cancel the test', passed.name, 'Show output']) await button(page, name).click();
  await page.asked('show-output');
  const text = 'test/netsplit/prices.drill.exs';
  assert.deepEqual(
    page.said.filter((message) => isToExtension(message) && message.type !== 'name' && message.type !== 'plan'),
    [
      { type: 'ready' },
      { type: 'start-trial', text },
      { type: 'cancel-trial', text },
      { type: 'show-drill', text: passed.item },
      { type: 'show-output' },
    ],
  );
  for (const [run, expected] of [
    [{ ...ended(), state: 'cancelling' }, 'Cancelling…'],
    [{ ...ended(), state: 'cancelled' }, 'The test was cancelled.'],
    [{ ...ended(), state: 'error', text: '<b>Run</b> `mix deps.get`.' }, 'could not run: <b>Run</b> mix deps.get.'],
    [ended(passed), 'Drills: 1 passed. The picture shows what the design states'],
    [ended({ ...passed, status: 'inconclusive', reason: 'No write succeeded.' }), 'No write succeeded.'],
  ] as const) {
    await show(page, run, expected);
    assert.equal(await cutText(page), stated);
  }
  await show(page, ended(measured('fail', 'fail')), 'both sides did what the design states');
  await page.tell({ type: 'answers', answers: crdt });
  await button(page, 'Test it on real nodes').waitFor({ state: 'hidden' });
  assert.doesNotMatch(await cutText(page), /measured/);
  // Reads that may be stale can be current.
  await show(page, ended(measured('current', 'accepted')), 'both sides did what the design states', crdt);
  assert.deepEqual(page.complaints, []);
});

test('what the lab blocked comes before the error, with its buttons', async () => {
  const page = await openPage({ state: { answers: raft } });
  const step = { message: 'The lab blocked connections to pay.test.', buttons: ['Allow and Run Again', 'Ignore and Run Again'] };
  await show(page, { ...ended(), state: 'error', text: 'It did not start.', step }, step.message);
  assert.match(await page.page.locator('.trial').innerText(), /^The lab blocked.*It did not start/s);
  await page.picture('design blocked');
  await button(page, 'Ignore and Run Again').click();
  await page.asked('take-trial-step');
  assert.deepEqual(page.said.at(-1), { type: 'take-trial-step', text: 'test/netsplit/prices.drill.exs', button: 'Ignore and Run Again' });
  assert.deepEqual(await violations(page.page), []);
});

for (const theme of ['Light Modern', 'Dark Modern'] as const) {
  test(`in ${theme} the picture shows the measured sides, cells with too few calls, and what differs from the design`, async () => {
    const page = await openPage({ theme, width: 915, height: 690, state: { answers: raft } });
    await show(page, ended(measured('fail', 'too few calls')), 'too few calls to measure both sides');
    assert.equal(
      await cutText(page),
      'measured, cut 2 | 1. Majority (b, c): Reads were current. Writes succeeded. Minority (a): Reads failed. Too few writes to tell.',
    );
    const reason = 'Not linearizable: a stale read. Node a returned 160, 6.3 s after node c had stored 172.';
    const stale: TrialDrill = { ...measured('stale', 'fail', reason), status: 'failed', reason };
    await show(page, ended(measured('fail', 'fail'), stale), 'the sides differed from what the design states');
    assert.match(await cutText(page), /Minority \(a\): Reads were stale \(stated: Reads fail\)\. Writes failed\.$/);
    assert.deepEqual(await page.page.locator('.stated').allInnerTexts(), ['Stated: Reads fail']);
    assert.deepEqual([await page.page.locator('.node.accepted').count(), await page.page.locator('.node.fail').count()], [2, 1]);
    await page.picture(`design ${theme} measured`);
    assert.deepEqual(await violations(page.page), []);
  });
}
