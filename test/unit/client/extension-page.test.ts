/** The Markdown in the VSIX: the Details and Changelog tabs, and the pages of the rules. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import test from 'node:test';
import { marked } from 'marked';
import { extensionPage } from '../../../client/extension-page';
import { rules } from '../../../core/rules/index';
import { declaredSettings } from '../../support/settings';
import { snippets } from '../../support/snippets';

const page = readFileSync('client/extension-page.md', 'utf8');
const { contributes } = JSON.parse(readFileSync('package.json', 'utf8'));

/** The targets of links and images, also of those written as HTML. */
function targetsIn(markdown: string): readonly string[] {
  const html = marked.parse(markdown, { async: false });
  return [...html.matchAll(/<\w+ [^>]*?\b(?:href|src)=["']([^"']*)/g)].map(([, target = '']) => target);
}

const isLocal = (target: string) => !/^https?:\/\//.test(target);
const captured = (pattern: RegExp) => [...page.matchAll(pattern)].map(([, name = '']) => name);

test('the Details and Changelog tabs have no local link or image, which VS Code cannot resolve there', () => {
  assert.deepEqual(targetsIn('[a](a.md) ![b](b.png) <img src="c.png"> `[d](d.md)`'), ['a.md', 'b.png', 'c.png']);
  assert.deepEqual(targetsIn(extensionPage(page, undefined)).filter(isLocal), []);
  assert.deepEqual(targetsIn(readFileSync('CHANGELOG.md', 'utf8')).filter(isLocal), []);
});

test('the extension page links its images under an HTTPS base URL, and rejects a local one', () => {
  const names = ['design.png', 'editor.png', 'drill.png'];
  for (const name of names) assert.ok(readdirSync('docs/images').includes(name), name);
  for (const url of ['https://example.com/images', 'https://example.com/images/'])
    assert.deepEqual(
      targetsIn(extensionPage(page, url)),
      names.map((name) => `https://example.com/images/${name}`),
    );
  assert.throws(() => extensionPage(page, 'docs/images'), /NETSPLIT_IMAGES_URL must be/);
});

test('the pages of the rules link only to each other and to the web, because the rest of docs/ is not shipped', () => {
  const names = readdirSync('docs/rules');
  const dead = names.flatMap((name) =>
    targetsIn(readFileSync(`docs/rules/${name}`, 'utf8'))
      .filter((target) => isLocal(target) && !names.includes(target.split('#')[0] || name))
      .map((target) => `${name}: ${target}`),
  );
  assert.deepEqual(dead, []);
});

test('the extension page does not mention npm or npx', () => {
  assert.doesNotMatch(page, /\bnp[mx]\b/);
});

test('the commands, settings, rules and snippets that the page names exist', () => {
  const inElixirProject = 'netsplit.active && workspaceFolderCount > 0';
  const hidden = contributes.menus.commandPalette.flatMap(({ command, when }: { command: string; when: string }) =>
    when === inElixirProject ? [] : command,
  );
  const titles = contributes.commands
    .filter(({ command }: { command: string }) => !hidden.includes(command))
    .map(({ title }: { title: string }) => title);
  const isRule = (name: string) => rules.some(({ id }) => id === name);
  for (const [names, exists] of [
    [captured(/\*\*Netsplit: ([^*]+)\*\*/g), (title: string) => titles.includes(title)],
    [captured(/`(netsplit\.\w+)`/g), (id: string) => id in declaredSettings],
    [captured(/(?:"|next-line )(\w+(?:-\w+)+)/g), isRule],
    [captured(/`(\w+(?:-\w+)+)`/g), (prefix: string) => snippets.some((snippet) => snippet.prefix === prefix)],
  ] as const) {
    assert.ok(names.length > 0);
    assert.deepEqual(
      names.filter((name) => !exists(name)),
      [],
    );
  }
});
