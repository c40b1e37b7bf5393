/** Sample content for every kind of page, so that tests can compare them. */

import { execFileSync } from 'node:child_process';
import type { Page } from 'playwright-core';
import { pageStateVersion as diagnosisFormat } from '../../client/webview/diagnosis/messages';
import { pageStateVersion as drillFormat } from '../../client/webview/drill/messages';
import { pageStateVersion as raceFormat, type ShownRace } from '../../client/webview/race/messages';
import { reviewPage } from '../../client/webview/review/page';
import type { FailureView, StepView } from '../../core/picture/view';
import { documentOf, type ReviewDocument } from '../../core/review/document';
import { investigateDiagnosis } from '../../doctor/investigation';
import { htmlOf } from '../../lab/drill/picture/document';
import { pictureOf } from '../../lab/drill/picture/picture';
import { cause, cluster } from '../support/diagnoses';
import { twoLeaders } from '../support/drill-stories';
import { openPage, openStatic, type PageOptions } from './browser';

const step = (side: StepView['side'], label: string, line: number): StepView => ({ side, node: side, label, path: 'lib/shop.ex', line });

export const raceFailure: FailureView = {
  rule: 'race-not-serializable',
  message: 'Shop.buy/2 races with itself: both calls succeed, but in any serial order one is refused.',
  path: 'lib/shop.ex',
  line: 29,
  nodes: 2,
  calls: { a: 'Shop.buy/2', b: 'Shop.buy/2' },
  steps: [
    step('a', 'SELECT items', 28),
    step('b', 'SELECT items', 28),
    step('b', 'UPDATE items', 29),
    { side: 'b', node: 'a', label: ':ets.insert :stock', process: 'Shop.Cache' },
    step('a', 'UPDATE items', 29),
  ],
  differences: ['items.stock: -1; in a serial order: 0', 'call b: :ok; in a serial order: {:error, :sold_out}'],
  raceFile: { name: 'shop_buy.race.exs', text: 'version 1\n' },
};

export const crashFailure: FailureView = {
  rule: 'race-half-done',
  message: 'Shop.pay/1 stays half done if it crashes after `UPDATE orders`: the retry inserts no `Shop.Ship` job.',
  path: 'lib/shop.ex',
  line: 41,
  nodes: 2,
  isRetry: true,
  calls: { a: 'Shop.pay/1', b: 'Shop.pay/1' },
  steps: [
    step('a', 'SELECT orders', 40),
    step('a', 'UPDATE orders', 41),
    { ...step('a', 'the process dies', 42), dies: true },
    step('b', 'SELECT orders', 40),
  ],
  differences: ['`Shop.Ship` jobs: 0; after one whole run: 1'],
  raceFile: { name: 'shop_pay_crash.race.exs', text: 'version 2\n' },
};

export const shownRace: ShownRace = {
  format: raceFormat,
  root: 'file:///shop',
  item: 'scenario',
  scenario: { name: 'Shop.buy/2 with itself', path: 'test/shop_test.exs', line: 12, notes: ['Not compared: orders.token.'] },
  failure: raceFailure,
  isSaved: false,
};

export const outdatedNotice = 'The last run ended before it had a result.';

const { failure: _, ...withoutFailure } = shownRace;

export const passedRace: ShownRace = {
  ...withoutFailure,
  outcome: {
    status: 'passed',
    tried: ['The two calls ran in 14 orders, on two nodes.'],
    coverage: ['Not covered: other arguments and starting states.', 'Not compared: orders.token.'],
  },
};

export function reviewOf(project: string): ReviewDocument {
  return documentOf(
    JSON.parse(execFileSync(process.execPath, ['dist/cli.js', 'review', '--format', 'json', project], { encoding: 'utf8' })),
  );
}

export function reviewHtml(review: ReviewDocument): string {
  const commands = {
    open: 'netsplit.openPlace',
    explain: 'netsplit.explainRule',
    copy: 'netsplit.copyCommand',
    check: 'netsplit.lintWorkspace',
    design: 'netsplit.design',
    twoNodes: 'netsplit.drillFromTests',
    reviewFiles: '_netsplit.reviewFiles',
  };
  return reviewPage(review, { nonce: 'test', commands, uriOf: (path) => `file:///project/${path}` });
}

const { history, result } = twoLeaders();
const picture = pictureOf(history, result, () => 'if leader == node(), do: lead(state)');

const investigation = investigateDiagnosis(
  { source: 'log', causes: [cause], unknown: ['Whether the nodes run the same `build`.'], nodes: cluster(3, (from, to) => from + to < 2) },
  'app.log',
  { project: 'shop', names: {}, deployments: [] },
);

const webviewOpener = (kind: NonNullable<PageOptions['kind']>, state?: unknown) => async (opening: PageOptions) =>
  (await openPage({ ...opening, kind, state })).page;

export const samples = {
  design: webviewOpener('design', { answers: { kind: 'inventory', name: 'seat reservations', runs: ['none'], held: 'moment', nodes: 5 } }),
  simulator: webviewOpener('simulator'),
  review: (opening) => openStatic(reviewHtml(reviewOf('examples/election')), opening),
  diagnosis: webviewOpener('diagnosis', { format: diagnosisFormat, investigation, root: 'file:///shop', logs: { '': 'file:///app.log' } }),
  race: webviewOpener('race', { ...shownRace, outdated: outdatedNotice }),
  'passed race': webviewOpener('race', passedRace),
  drill: webviewOpener('drill', { format: drillFormat, root: 'file:///shop', item: 'drill', picture, outdated: outdatedNotice }),
  'drill file': (opening) =>
    openStatic(
      htmlOf([picture], ({ path }) => `https://page.test/${path}`),
      opening,
    ),
} satisfies Readonly<Record<string, (opening: PageOptions) => Promise<Page>>>;
