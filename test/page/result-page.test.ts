/** What all result pages share: the mark of a result that is out of date, and the next step above all else. */
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { closeBrowser, openPage, violations } from './browser';
import { passedRace } from './samples';

after(closeBrowser);

test('a page that loads with a result is marked before the extension says anything', async () => {
  const { page, tell } = await openPage({ kind: 'race', state: passedRace });
  const mark = page.getByText('This page shows an earlier run.');
  assert.equal(await mark.count(), 0);
  await page.reload();
  assert.match(await mark.innerText(), /before the window was reloaded/);
  await tell({ type: 'outdated', result: 'lib/shop.ex has changed since.' });
  await mark.filter({ hasText: 'lib/shop.ex has changed since.' }).waitFor();
  await tell({ type: 'outdated' });
  await mark.waitFor({ state: 'detached' });
});

test('the next step comes before an error’s own advice, and has its buttons', async () => {
  const { page, tell, asked, picture } = await openPage({ kind: 'drill' });
  const run = { title: 'Drills in shop', text: 'Could not run: the application does not start.', state: 'ended' } as const;
  const step = { message: 'The lab blocked connections to <b>pay.test</b>.', buttons: ['Allow and Run Again', 'Ignore and Run Again'] };
  await tell({ type: 'run-status', run, step });
  await page.getByRole('button', { name: 'Ignore and Run Again' }).click();
  assert.deepEqual(await asked('take-step'), { type: 'take-step', button: 'Ignore and Run Again' });
  assert.match(await page.locator('body').innerText(), /^The lab blocked connections to <b>pay\.test<\/b>\..*Could not run/s);
  assert.deepEqual(await violations(page), []);
  await picture('next step');
});
