/** The partition simulator, at the size that an editor has in a window of 1440 × 900. */
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { presetNamed } from '../../design/simulate/file/presets';
import { kindTitle } from '../../design/simulate/kinds';
import { simulationModels } from '../../design/simulate/models';
import { scenarioOfModel } from '../../design/simulate/scenario-for';
import { titleOf } from '../../design/simulate/text';
import { closeBrowser, openPage, themeNames, violationsIn } from './browser';

after(closeBrowser);

const editor = { kind: 'simulator', width: 1092, height: 800 } as const;

for (const theme of themeNames) {
  test(`axe finds nothing in ${theme}`, async () => {
    const page = await openPage({ ...editor, theme });
    await page.page.getByRole('heading', { name: /^Safe: Nothing is sold twice/ }).waitFor();
    assert.deepEqual(await violationsIn(theme, page.page), []);
    await page.picture(`simulator ${theme}`);
  });
}

test('in every scenario the network, play button, verdict and timeline fit the screen, and no label is clipped', async () => {
  const page = await openPage(editor);
  for (const id of Object.keys(simulationModels)) {
    const scenario = scenarioOfModel(id)!;
    await page.tell({ type: 'simulation', scenario });
    await page.page.locator(`.timeline svg[aria-label="${titleOf(scenario)}"]`).waitFor();
    const outside = await page.page.evaluate(() => {
      const seen = (selector: string) => (document.querySelector(selector)?.getBoundingClientRect().bottom ?? Number.NaN) <= innerHeight;
      const labels = [...document.querySelectorAll('svg text')].filter((text) => {
        const label = text.getBoundingClientRect();
        const drawing = text.closest('svg')!.getBoundingClientRect();
        const isSmall =
          Number.parseFloat(getComputedStyle(text).fontSize) * (drawing.width / text.closest('svg')!.viewBox.baseVal.width) < 11.5;
        return (
          isSmall ||
          label.left < drawing.left - 1 ||
          label.right > drawing.right + 1 ||
          label.top < drawing.top - 1 ||
          label.bottom > drawing.bottom + 1
        );
      });
      return [
        ...['.drawing svg', '#verdict', '.telling vscode-button', '.scrubber'].filter((selector) => !seen(selector)),
        ...labels.map((text) => text.textContent),
      ];
    });
    assert.deepEqual(outside, [], id);
  }
});

test('the user can change the use case and implementation, cut and heal links, and send client requests', async () => {
  const page = await openPage(editor);
  const button = (name: string | RegExp) => page.page.getByRole('button', { name });
  await page.choose('What is it?', 'Shopping cart');
  await page.choose('Kept or run with', 'CRDT with delta_crdt');
  await page.page.getByRole('heading', { name: /^Safe: Whatever Ann puts into her cart/ }).waitFor();
  await page.picture('simulator cart');
  await button('Heal all links').click();
  await button('Link n1 to n2: open').click();
  await button('Link n1 to n2: cut').waitFor();
  await page.page.getByRole('heading', { name: /^Safe/ }).waitFor();
  await button('Ann adds gloves (n1)').click();
  await page.page.getByRole('listitem').filter({ hasText: 'Ann adds gloves (n1): yes' }).first().waitFor();
  await page.reload();
  await page.page.getByRole('listitem').filter({ hasText: 'Ann adds gloves (n1): yes' }).first().waitFor();
  await button('Reset').click();
  await page.choose('What is it?', 'Stock, seats, quotas');
  await page.page.getByRole('heading', { name: /^Unsafe: \w+ and \w+ both bought the last socks/ }).waitFor();
  assert.equal(await page.page.getByRole('combobox', { name: 'Kept or run with' }).innerText(), 'CRDT with delta_crdt');
  await page.picture('simulator broken');
  assert.deepEqual(page.complaints, []);
});

for (const theme of themeNames) {
  test(`a one-way cut and clock drift are set with the keyboard and drawn, in ${theme}`, async () => {
    const page = await openPage({ ...editor, height: 1300, theme });
    const button = (name: string) => page.page.getByRole('button', { name, exact: true });
    await button('Heal all links').press('Enter');
    await page.page.getByRole('checkbox', { name: 'One direction at a time' }).press('Space');
    await button('Link n2 to n1: open').press('Enter');
    await button('Link n2 to n1: cut').waitFor();
    await button('Link n1 to n2: open').waitFor();
    await button('Link n3 to n5: open').press('Enter');
    await button('Clock of n1: 50% fast').press('Enter');
    await button('Clock of n4: jump back 5 s').press('Enter');
    await page.page.getByRole('button', { name: 'Clock of n1: 50% fast', pressed: true }).waitFor();
    assert.equal(await page.page.locator('.drawing .blocked').count(), 2);
    assert.deepEqual(await page.page.locator('.drawing text', { hasText: 'clock' }).allTextContents(), [
      'clock 50% fast',
      'clock 5.0 s behind',
    ]);
    assert.deepEqual([await violationsIn(theme, page.page), page.complaints], [[], []]);
    await page.picture(`simulator faults ${theme}`);
  });
}

test('the selected fault stays selected when the use case or implementation changes', async () => {
  const page = await openPage(editor);
  await page.choose('What happens?', 'One-way cut');
  await page.page.getByText('Only Bob bought the last socks: the request (n1, 1.5 s) got no answer, but was applied.').waitFor();
  await page.picture('simulator one-way');
  await page.choose('What happens?', 'Clock drift: fast');
  await page.choose('What is it?', kindTitle('leader'));
  await page.page.getByRole('heading', { name: /^Safe: One node at a time/ }).waitFor();
  await page.choose('Kept or run with', 'A lease that ends by the wall clock');
  await page.page.getByRole('heading', { name: 'Unsafe: n1 and n5 both held the clean-up role.' }).waitFor();
  await page.page.getByText('At 5.5 s the clock of n5 was 2.6 s ahead.').waitFor();
  await page.picture('simulator drift');
});

test('a scenario file is shown, can be changed, and is still there after a reload', async () => {
  const page = await openPage(editor);
  await page.tell({ type: 'simulation', scenario: presetNamed('mnesia-without-majority')!.scenario });
  await page.page.getByRole('heading', { name: 'Unsafe: The copies of x have diverged.' }).waitFor();
  await page.page.getByRole('button', { name: 'read x (n2)' }).click();
  await page.reload();
  await page.page.getByRole('listitem').filter({ hasText: '3. read x (n2): yes, 1' }).waitFor();
  await page.picture('simulator file');
  await page.choose('What is it?', kindTitle('cart'));
  await page.page.getByRole('heading', { name: /^Safe: Whatever Ann puts/ }).waitFor();
  assert.deepEqual(page.complaints, []);
});
