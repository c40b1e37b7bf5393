/** Project text may be long or adversarial, so every regular expression that reads it must run in linear time. */
import assert from 'node:assert/strict';
import path from 'node:path';
import test from 'node:test';
import { type Node, SyntaxKind } from 'typescript/ast';
import { API } from 'typescript/sync';
import { isLinear as isLinearPattern } from '../../support/linear';

/** Returns each regular expression literal in the folder's TypeScript project, with its file. */
function expressionsIn(api: API, folder: string): readonly { readonly file: string; readonly text: string }[] {
  const configuration = path.resolve(folder, 'tsconfig.json');
  const project = api.createSnapshot({ openProjects: [configuration] }).getConfiguredProject(configuration);
  return (project?.parsedCommandLine.fileNames ?? []).flatMap((file) => {
    const found: { file: string; text: string }[] = [];
    const visit = (node: Node): void => {
      if (node.kind === SyntaxKind.RegularExpressionLiteral) found.push({ file: path.relative('.', file), text: node.getText() });
      node.forEachChild(visit);
    };
    project?.program.getSourceFile(file)?.forEachChild(visit);
    return found;
  });
}

const isLinear = (text: string): boolean => {
  const end = text.lastIndexOf('/');
  return isLinearPattern({ source: text.slice(1, end), flags: text.slice(end + 1) });
};

test('every regular expression that reads a project is linear', () => {
  assert.deepEqual(['/\\s+$/', '/(?:a|a)+b/', '/^\\s+/'].map(isLinear), [false, false, true]);
  const api = new API({ cwd: path.resolve('.') });
  try {
    for (const folder of ['core', 'design', 'server', 'cli']) {
      const expressions = expressionsIn(api, folder);
      assert.ok(expressions.length > 5, folder);
      const slow = expressions.filter(({ text }) => !isLinear(text)).map(({ file, text }) => `${file}: ${text}`);
      assert.deepEqual(slow, []);
    }
  } finally {
    api.close();
  }
});
