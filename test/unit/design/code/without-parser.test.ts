/** The page has no parser, and plans for a project without its files until the server answers. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { codeForOption } from '../../../../design/code/code';
import { recipes } from '../../../../design/code/recipes';
import { useParser } from '../../../../design/code/syntax';
import type { OptionId } from '../../../../design/decide/ids';
import { withoutFiles } from '../../../../design/show/report';

test('no recipe needs the parser for a project without files', async () => {
  const extract = await createExtractor();
  const project = withoutFiles({
    app: 'shop',
    dependencies: ['oban', 'libcluster', 'fun_with_flags'],
    configFolder: '../../config',
    supervisors: ['lib/shop/application.ex'],
    defined: { modules: {}, tables: {} },
    files: new Map([['mix.exs', '']]),
  });
  useParser(() => assert.fail('parsed'));
  try {
    for (const option of Object.keys(recipes) as OptionId[])
      for (const kind of Object.keys(recipes[option]))
        assert.equal(codeForOption(option, kind, 'mail', project, { platform: 'kubernetes' }).module, 'Shop.Mail');
  } finally {
    useParser(extract);
  }
});
