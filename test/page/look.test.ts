/** Tests that a component has the same computed style on every page that shows it. */
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import type { Page } from 'playwright-core';
import { closeBrowser } from './browser';
import { samples } from './samples';

after(closeBrowser);

const fontProperties = ['font-family', 'font-size', 'font-weight', 'line-height', 'color'];
const boxProperties = ['padding', 'border-radius', 'border-left-width', 'background-color'];

/** For each selector, the CSS properties to compare and the minimum number of sample pages that must contain it. */
const sharedComponents: Readonly<Record<string, readonly [properties: readonly string[], pages: number]>> = {
  body: [[...fontProperties, 'background-color'], 8],
  'main.page': [['max-width', 'padding'], 8],
  'header .eyebrow': [fontProperties, 8],
  'header .stage-name': [[...fontProperties, ...boxProperties], 8],
  'header h1': [fontProperties, 8],
  'main :not(summary, .trade-off) > h2': [fontProperties, 8],
  'main :is(a, button.link)': [['color', 'font-family', 'text-decoration-line'], 5],
  'main :not(pre) > code': [['font-family', 'color', ...boxProperties], 5],
  'main .listing': [boxProperties, 3],
  '.callout.good': [[...boxProperties, 'border-left-color'], 2],
  '.sign.good': [['color', 'font-weight'], 5],
  '.sign.bad': [['color', 'font-weight'], 4],
  '.badge': [['font-size', 'font-weight', 'padding', 'border-radius'], 2],
  '.fold > summary': [['padding', 'gap'], 4],
  'details:not(.fold) > summary': [['color'], 2],
  'thead th': [fontProperties, 3],
  'button.small': [[...fontProperties, ...boxProperties], 2],
  ':focus': [['outline', 'outline-offset'], 8],
};

interface ComponentStyle {
  readonly selector: string;
  readonly style: Readonly<Record<string, string>>;
}

async function stylesOn(page: Page): Promise<readonly ComponentStyle[]> {
  // Press a key first, because the focus ring appears only after keyboard input.
  await page.keyboard.press('Shift');
  await page.locator('main :is(a, button)').first().focus();
  return page.evaluate(
    (all) =>
      all.flatMap(([selector, [properties]]) => {
        const element = document.querySelector(selector);
        const style = element && getComputedStyle(element);
        return style ? [{ selector, style: Object.fromEntries(properties.map((one) => [one, style.getPropertyValue(one)])) }] : [];
      }),
    Object.entries(sharedComponents),
  );
}

test('header, type, links, code, callouts, badges, folds, tables, buttons and the focus ring are the same on every page', async () => {
  const styles: (readonly (ComponentStyle & { readonly name: string })[])[] = [];
  for (const [name, open] of Object.entries(samples))
    styles.push((await stylesOn(await open({ theme: 'Light Modern' }))).map((part) => ({ ...part, name })));
  for (const [selector, [, pages]] of Object.entries(sharedComponents)) {
    const found = styles.flat().filter((part) => part.selector === selector);
    assert.ok(found.length >= pages, `${selector} is only on: ${found.map(({ name }) => name).join(', ')}`);
    for (const { name, style } of found) assert.deepEqual({ name, selector, style }, { name, selector, style: found[0]?.style });
  }
});
