/** Checks the links and line lengths of the Markdown documentation. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';

const pagesIn = (folder: string) => readdirSync(folder).flatMap((name) => (name.endsWith('.md') ? `${folder}/${name}` : []));
const folders = ['docs', 'docs/lab', 'docs/contributing', 'docs/rules'];
const pages = ['README.md', 'CHANGELOG.md', ...folders.flatMap(pagesIn)];
const proseOf = (page: string) => readFileSync(page, 'utf8').replace(/^ *(`{3,})[\s\S]*?^ *\1$/gm, '');
const linksOf = (page: string) =>
  proseOf(page)
    .replace(/`[^`\n]*`/g, '')
    .match(/(?<=\]\()(?!\w+:)[^)]+/g) ?? [];
const anchorsOf = (page: string) =>
  (proseOf(page).match(/(?<=^#+ ).*/gm) ?? []).map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );

test('every link leads to a file and a heading that exist', () => {
  const broken = pages.flatMap((page) =>
    linksOf(page).flatMap((link) => {
      const [name, anchor] = link.split('#');
      const target = name ? path.join(path.dirname(page), name) : page;
      return existsSync(target) && (!anchor || anchorsOf(target).includes(anchor)) ? [] : `${page}: ${link}`;
    }),
  );
  assert.deepEqual(broken, []);
});

test('every page that the product or the changelog names exists', () => {
  const sources = ['cli', 'client/src', 'core', 'design', 'doctor', 'lab', 'server'].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).flatMap((name) => (/\.(?:ts|ex|md)$/.test(name) ? `${folder}/${name}` : [])),
  );
  const named = [...sources, 'action.yml', 'CHANGELOG.md'].flatMap(
    (file) => readFileSync(file, 'utf8').match(/(?<![\w/])docs\/[a-z/-]+(?:README)?\.md/g) ?? [],
  );
  // This one is an example of a file in the user's project.
  assert.deepEqual(
    named.filter((page) => !existsSync(page)),
    ['docs/project-learnings.md'],
  );
});

test('each docs README links to every page in its folder', () => {
  for (const folder of ['docs', 'docs/lab', 'docs/contributing']) {
    const listed = new Set(linksOf(`${folder}/README.md`));
    assert.deepEqual(
      pagesIn(folder).filter((page) => !listed.has(path.basename(page))),
      [`${folder}/README.md`],
    );
  }
});

test('prose wraps at 120 columns, not counting the targets of links', () => {
  const isLong = (line: string) => !/^(?:\||<!--| *`[^`]*`\S*$)/.test(line) && line.replace(/\]\(\S+\)|<http\S+>/g, '').length > 120;
  assert.deepEqual(
    pages.flatMap((page) =>
      proseOf(page)
        .split('\n')
        .filter(isLong)
        .map((line) => `${page}: ${line}`),
    ),
    [],
  );
});

test('the README and the extension’s page have the figures of the quality page', () => {
  const quality = proseOf('docs/rules/quality.md');
  const rowsIn = (section: string) =>
    (quality.split(/^## /m).find((text) => text.startsWith(`${section}\n`)) ?? assert.fail(section))
      .split('\n')
      .filter((line) => line.startsWith('| '))
      .slice(2)
      .map((row) => row.split(/ ?\| ?/).slice(1, -1));
  const sum = (rows: string[][], column: number) => rows.reduce((total, cells) => total + Number(cells[column]), 0);
  const warnings = rowsIn('Precision').filter((cells) => cells[2] === 'Errors and warnings');
  const right = `${sum(warnings, 4)} of ${sum(warnings, 3)}`;
  const edits = rowsIn('Fixes and suggestions');
  const designs = rowsIn('The wizard in an application').filter(([sample]) => sample?.startsWith('Raft or a cart'));
  const figures = [...proseOf('README.md').matchAll(/\[(\d+ of \d+)\]\(docs\/rules\/quality\.md#([\w-]+)\)/g)];
  assert.deepEqual(Object.fromEntries(figures.map(([, figure, section]) => [section, figure])), {
    precision: right,
    recall: rowsIn('Recall')
      .find(([bugs]) => bugs === 'Public bugs of all blind samples')
      ?.at(-1),
    'fixes-and-suggestions': `${sum(edits, 5)} of ${sum(edits, 2)}`,
    'the-edits-for-rooms-and-lost-updates': /(?<=without a conflict in )\d+ of \d+/.exec(quality)?.[0],
    'generated-code': /\d+ of \d+(?= had a defect)/.exec(quality)?.[0],
    'the-wizard-in-an-application': `${sum(designs, 4) + sum(designs, 5)} of ${sum(designs, 2)}`,
  });
  assert.ok(proseOf('client/extension-page.md').includes(right), right);
});
