/** Provides VS Code tasks that run `netsplit check`. The `$netsplit` problem matcher can parse their output. */
import {
  type Disposable,
  ShellExecution,
  Task,
  type TaskDefinition,
  TaskGroup,
  type TaskProvider,
  TaskScope,
  tasks,
  type WorkspaceFolder,
  workspace,
} from 'vscode';

const taskType = 'netsplit';

/** A task's entry in `tasks.json`. The fields are documented in package.json. */
interface Definition extends TaskDefinition {
  readonly paths?: readonly string[];
  readonly arguments?: readonly string[];
  readonly executable?: readonly string[];
}

/** `--no` stops npx from downloading the package if it is not installed. */
const defaultExecutable = ['npx', '--no', '--', 'netsplit'];

/** Provides a task for each workspace folder on disk, and resolves the tasks in `tasks.json`. */
export function provideTasks(): Disposable {
  const provider: TaskProvider = {
    provideTasks: () =>
      (workspace.workspaceFolders ?? []).filter(({ uri }) => uri.scheme === 'file').map((folder) => taskOf({ type: taskType }, folder)),
    resolveTask: ({ definition, scope }) =>
      typeof scope === 'object' ? taskOf(definition as Definition, scope) : taskOf(definition as Definition, TaskScope.Workspace),
  };
  return tasks.registerTaskProvider(taskType, provider);
}

function taskOf(definition: Definition, scope: WorkspaceFolder | TaskScope.Workspace): Task {
  const { paths = ['.'], arguments: more = [], executable = defaultExecutable } = definition;
  const [command = 'netsplit', ...before] = executable;
  const words = [...before, 'check', '--format', 'concise', '--no-progress', ...more, ...paths];
  const execution = new ShellExecution(command, words, { env: { NO_COLOR: '1' } });
  // The matcher would repeat the server's rows for closed files, and keep them after a fix.
  const matchers = workspace.getConfiguration('netsplit').get('workspaceDiagnostics') === 'off' ? ['$netsplit'] : [];
  const task = new Task(definition, scope, `check ${paths.join(' ')}`, 'netsplit', execution, matchers);
  task.group = TaskGroup.Test;
  return task;
}
