/** The page has no parser, and plans for a project without its files until the server answers. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { codeForOption } from '../../../../design/code/code';
import { recipes } from '../../../../design/code/recipes';
import { longLinesIn, useParser } from '../../../../design/code/syntax';
import type { OptionId } from '../../../../design/decide/ids';
import { withoutFiles } from '../../../../design/show/report';
import { parser } from '../../../support/parser';

test('the page needs the server for a long line of code, but not for a long comment or documentation', () => {
  const words = 'word '.repeat(20).trim();
  assert.deepEqual(longLinesIn(`  # ${words}\n  @doc """\n  ${words}\n  """\n`), []);
  assert.equal(longLinesIn(`  log("${words}", 1)\n`).length, 1);
});

test('no recipe needs the parser for a project without files', () => {
  const project = withoutFiles({
    app: 'shop',
    dependencies: ['oban', 'libcluster', 'fun_with_flags'],
    configFolder: '../../config',
    supervisors: ['lib/shop/application.ex'],
    defined: { modules: {}, tables: {} },
    files: new Map([['mix.exs', '']]),
  });
  useParser(undefined);
  try {
    for (const option of Object.keys(recipes) as OptionId[])
      for (const kind of Object.keys(recipes[option]))
        assert.equal(codeForOption(option, kind, 'mail', project, { platform: 'kubernetes' }).module, 'Shop.Mail');
  } finally {
    useParser(parser);
  }
});
