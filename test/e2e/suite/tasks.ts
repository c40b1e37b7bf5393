import assert from 'node:assert/strict';
import { suite, suiteTeardown, test } from 'mocha';
import { languages, ShellExecution, tasks, type Uri } from 'vscode';
import { fileAt, remove, until, write } from './editor';
import { quorum, votes } from './texts';

const file = 'lib/for_the_task.ex';

suite('Tasks', () => {
  suiteTeardown(async () => {
    await remove(file);
    await remove('.vscode/tasks.json');
  });

  test("the folder gets a check task that runs the project's netsplit through npx", async () => {
    const [task, ...others] = await tasks.fetchTasks({ type: 'netsplit' });
    assert.ok(task && others.length === 0);
    assert.equal(task.name, 'check .');
    assert.ok(task.execution instanceof ShellExecution);
    assert.equal(task.execution.command, 'npx');
    assert.deepEqual(task.execution.args, ['--no', '--', 'netsplit', 'check', '--format', 'concise', '--no-progress', '.']);
  });

  test('the problem matcher turns CLI output into problems in unopened files', async () => {
    const { NETSPLIT_CLI: cli = '' } = process.env;
    const uri = await write(file, votes);
    const own = { type: 'netsplit', label: 'lint lib', executable: ['node', cli], paths: ['lib'], problemMatcher: '$netsplit' };
    await write('.vscode/tasks.json', JSON.stringify({ version: '2.0.0', tasks: [own] }));
    const task = await until(
      async () => (await tasks.fetchTasks()).find(({ name }) => name === 'lint lib'),
      (found) => found !== undefined,
      'the task of tasks.json',
    );
    assert.ok(task);
    const statuses: (number | undefined)[] = [];
    const ended = tasks.onDidEndTaskProcess(({ exitCode }) => statuses.push(exitCode));
    try {
      const { found } = await until(
        async () => {
          const found = problems(uri);
          // VS Code may miss a task's output under load. Run it again only if the CLI has ended with the status for findings.
          if (found.length === 0 && tasks.taskExecutions.length === 0 && statuses.every((status) => status === 1))
            await tasks.executeTask(task);
          // A timeout prints this value, and so the exit statuses.
          return { found, statuses };
        },
        ({ found }) => found.length > 0,
        'problems of the task',
      );
      assert.deepEqual(found, [`2:33 error ${quorum}`, `3:36 error ${quorum}`]);
    } finally {
      ended.dispose();
      for (const running of tasks.taskExecutions) running.terminate();
    }
  });
});

/** Returns the task's diagnostics as sorted "LINE:COLUMN SEVERITY RULE" strings, 1-based. The server's have a link as their code. */
function problems(uri: Uri): readonly string[] {
  const severities = ['error', 'warning', 'info', 'hint'];
  return languages
    .getDiagnostics(fileAt(uri.path))
    .filter(({ code }) => typeof code === 'string')
    .map(({ range: { start }, severity, code }) => `${start.line + 1}:${start.character + 1} ${severities[severity]} ${code}`)
    .sort();
}
