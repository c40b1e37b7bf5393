import assert from 'node:assert/strict';
import { suite, suiteTeardown, test } from 'mocha';
import { ConfigurationTarget, languages, ShellExecution, type Task, tasks, type Uri, workspace } from 'vscode';
import { fileAt, remove, until, write } from './editor';
import { quorum, votes } from './texts';

const file = 'lib/for_the_task.ex';

/** Runs the CLI, and keeps a copy of what it prints. */
const recorder = `const { stdout, status } = require('node:child_process').spawnSync('node', process.argv.slice(2));
require('node:fs').writeFileSync('printed.txt', stdout);
process.stdout.write(stdout);
process.exitCode = status;
`;

suite('Tasks', () => {
  suiteTeardown(async () => {
    for (const each of [file, '.vscode/tasks.json', 'record.cjs', 'printed.txt']) await remove(each);
  });

  test("the folder gets a check task that runs the project's netsplit through npx", async () => {
    const [task, ...others] = await tasks.fetchTasks({ type: 'netsplit' });
    assert.ok(task && others.length === 0);
    assert.equal(task.name, 'check .');
    assert.ok(task.execution instanceof ShellExecution);
    assert.equal(task.execution.command, 'npx');
    assert.deepEqual(task.execution.args, ['--no', '--', 'netsplit', 'check', '--format', 'concise', '--no-progress', '.']);
  });

  test('the task has a problem matcher only if the server lists no closed files, so that no row is doubled', async () => {
    const matchers = async () => (await tasks.fetchTasks({ type: 'netsplit' }))[0]?.problemMatchers;
    const settings = workspace.getConfiguration('netsplit');
    const before = settings.inspect('workspaceDiagnostics')?.workspaceValue;
    try {
      for (const [scope, expected] of [
        ['project', []],
        ['off', ['$netsplit']],
      ] as const) {
        await settings.update('workspaceDiagnostics', scope, ConfigurationTarget.Workspace);
        assert.deepEqual(await matchers(), expected);
      }
    } finally {
      await settings.update('workspaceDiagnostics', before, ConfigurationTarget.Workspace);
    }
  });

  test('the problem matcher turns CLI output into problems in unopened files', async () => {
    const { NETSPLIT_CLI: cli = '' } = process.env;
    const uri = await write(file, votes);
    await write('record.cjs', recorder);
    const own = {
      type: 'netsplit',
      label: 'lint lib',
      executable: ['node', 'record.cjs', cli],
      paths: ['lib'],
      problemMatcher: '$netsplit',
    };
    await write('.vscode/tasks.json', JSON.stringify({ version: '2.0.0', tasks: [own] }));
    const task = await until(
      async () => (await tasks.fetchTasks()).find(({ name }) => name === 'lint lib'),
      (found) => found !== undefined,
      'the task of tasks.json',
    );
    assert.ok(task);
    try {
      const found = await until(
        async () => {
          if (problems(uri).length > 0) return problems(uri);
          // VS Code may miss a task's output under load, so the task runs again, but only if the CLI did print the finding.
          assert.equal(await exitStatusOf(task), 1);
          const printed = new TextDecoder().decode(await workspace.fs.readFile(fileAt('printed.txt')));
          assert.ok(printed.includes(`${file}:2:33: error[${quorum}]`), `The CLI printed: ${printed}`);
          return problems(uri);
        },
        (found) => found.length > 0,
        'problems of the task',
      );
      assert.deepEqual(found, [`2:33 error ${quorum}`, `3:36 error ${quorum}`]);
    } finally {
      for (const running of tasks.taskExecutions) running.terminate();
    }
  });
});

/** Runs the task to its end. */
async function exitStatusOf(task: Task): Promise<number | undefined> {
  let status: number | undefined;
  const listener = tasks.onDidEndTaskProcess(({ exitCode }) => (status = exitCode));
  await tasks.executeTask(task);
  await until(
    () => tasks.taskExecutions.length,
    (count) => count === 0,
    'the end of the task',
  ).finally(() => listener.dispose());
  return status;
}

/** Returns the task's diagnostics as sorted "LINE:COLUMN SEVERITY RULE" strings, 1-based. The server's have a link as their code. */
function problems(uri: Uri): readonly string[] {
  const severities = ['error', 'warning', 'info', 'hint'];
  return languages
    .getDiagnostics(fileAt(uri.path))
    .filter(({ code }) => typeof code === 'string')
    .map(({ range: { start }, severity, code }) => `${start.line + 1}:${start.character + 1} ${severities[severity]} ${code}`)
    .sort();
}
