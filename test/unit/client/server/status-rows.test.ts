import assert from 'node:assert/strict';
import test from 'node:test';
import {
  configurationRow,
  findingsRow,
  incompleteOrSlowRow,
  projectRow,
  slowLintMs,
  uncheckedRow,
} from '../../../../client/src/server/status-rows';

const none = { error: 0, warning: 0, info: 0, hint: 0 };
const name = (uri: string) => uri.replace('file:///shop/', '');

test('the findings status row shows the server state, or the finding counts once it runs', () => {
  assert.deepEqual(findingsRow('starting', undefined, none, 0), { text: 'Netsplit is starting', busy: true });
  const stopped = findingsRow('stopped', undefined, none, 0);
  assert.deepEqual([stopped.severity, stopped.command?.command], ['error', 'netsplit.restartServer']);
  const texts = (counts: Partial<typeof none>, elsewhere = 0) => {
    const { text, detail } = findingsRow('running', {}, { ...none, ...counts }, elsewhere);
    return [text, detail];
  };
  assert.deepEqual(texts({}), ['Netsplit: no findings', undefined]);
  assert.deepEqual(texts({ error: 1 }), ['Netsplit: 1 finding', '1 error']);
  assert.deepEqual(texts({ error: 2, warning: 1, info: 3, hint: 2 }, 7), [
    'Netsplit: 8 findings',
    '2 errors, 1 warning, 3 info, 2 hints, 7 in other files',
  ]);
});

test('a file that is still being checked shows no finding count', () => {
  assert.deepEqual(findingsRow('running', { pending: true }, none, 0), { text: 'Netsplit is checking this file', busy: true });
});

test('the status of an unlinted file gives the reason, and links to the setting if there is one', () => {
  const off = findingsRow('running', { notLinted: 'off' }, none, 3);
  assert.deepEqual([off.detail, off.command?.arguments], ['netsplit.enable is off', ['netsplit.enable']]);
  const large = findingsRow('running', { notLinted: 'tooLarge' }, none, 0);
  assert.deepEqual([large.detail, large.command], ['larger than 2 MiB (YAML: 500 kB)', undefined]);
});

test('the configuration status row shows the config file, or offers to create one', () => {
  assert.equal(configurationRow({}, name).command?.command, 'netsplit.createConfig');
  const good = configurationRow({ configuration: 'file:///shop/lib/.netsplit.json', configurationErrors: 0 }, name);
  assert.deepEqual(
    [good.text, good.severity, good.command?.arguments],
    ['lib/.netsplit.json', undefined, ['file:///shop/lib/.netsplit.json']],
  );
  const bad = configurationRow({ configuration: 'file:///shop/.netsplit.json', configurationErrors: 1 }, name);
  assert.deepEqual([bad.severity, bad.detail], ['error', '1 error; the last valid version applies']);
});

test('the limit status row appears only for a slow file, an oversized project or unfinished rules', () => {
  assert.equal(incompleteOrSlowRow({}), undefined);
  assert.equal(incompleteOrSlowRow({ took: slowLintMs - 1 }), undefined);
  assert.equal(incompleteOrSlowRow({ unfinished: ['a-rule'] })?.detail, 'did not finish: a-rule');
  assert.deepEqual(
    [incompleteOrSlowRow({ took: 2345 })?.detail, incompleteOrSlowRow({ took: 2345 })?.severity],
    ['linting this file takes 2.3 s', 'warning'],
  );
  assert.equal(incompleteOrSlowRow({ took: 2345, projectTooLarge: true })?.command?.arguments?.[0], 'netsplit.maxFiles');
});

test('the project row has the count only after a whole scan, and otherwise says what cut it short', () => {
  const project = { state: 'checked', files: 40, errors: 1, warnings: 21, unchecked: [] } as const;
  const texts = (status: Parameters<typeof projectRow>[0]) => [projectRow(status)?.text, projectRow(status)?.detail];
  const partial = 'Netsplit: project not fully checked';
  assert.equal(projectRow({}), undefined);
  assert.deepEqual(texts({ project }), ['Netsplit: project checked', '1 error, 21 warnings in 40 files']);
  assert.deepEqual(texts({ project: { ...project, state: 'checking' } }), ['Netsplit is checking the project', undefined]);
  assert.deepEqual(texts({ project: { ...project, state: 'maxFiles' } }), [partial, 'more files than netsplit.maxFiles']);
  assert.deepEqual(texts({ project, projectTooLarge: true }), [partial, 'more files than netsplit.maxFiles']);
  const unchecked = [{ uri: 'file:///shop/lib/cart.ex', line: 3, cause: 'too large' }];
  assert.deepEqual(texts({ project: { ...project, unchecked } }), [partial, 'findings may be missing in 1 of 40 files']);
  assert.deepEqual(projectRow({ project: { ...project, unchecked } })?.command?.arguments, [unchecked]);
});

test('the sign of the whole workspace lists each unchecked file once, also an unsaved one, and no template', () => {
  const broken = { uri: 'file:///a.ex', line: 3, cause: 'missing end' };
  const project = { state: 'checked', files: 9, errors: 0, warnings: 0, unchecked: [broken] } as const;
  const problem = { line: 1, column: 1, cause: 'missing end' };
  const statuses = [
    { uri: 'file:///mix.exs', project },
    { uri: 'file:///b.ex', project, problem },
    { uri: 'file:///template.ex', problem: { ...problem, template: true } as const },
  ];
  assert.equal(uncheckedRow(statuses)?.detail, 'Findings may be missing in 2 files');
  assert.equal(uncheckedRow([{ uri: 'file:///mix.exs', project: { ...project, unchecked: [] } }]), undefined);
});
