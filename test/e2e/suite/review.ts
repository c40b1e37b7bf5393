import { suite, teardown, test } from 'mocha';
import { commands, TabInputWebview, window } from 'vscode';
import { closeAll, open, until } from './editor';

const reviews = (): readonly string[] =>
  window.tabGroups.all
    .flatMap((group) => group.tabs)
    .filter(({ input }) => input instanceof TabInputWebview && input.viewType.endsWith('netsplit.review'))
    .map(({ label }) => label);

suite('Review', () => {
  teardown(closeAll);

  test('netsplit.review opens one page and reuses it', async () => {
    await open('lib/inventory/leader.ex');
    await commands.executeCommand('netsplit.review');
    await until(reviews, (shown) => shown.length === 1, 'the page');
    await commands.executeCommand('netsplit.review');
    await until(reviews, (shown) => shown.length === 1, 'the page');
  });

  test('netsplit.review works without an open file', async () => {
    await commands.executeCommand('netsplit.review');
    await until(reviews, (shown) => shown.length === 1, 'the page');
  });
});
