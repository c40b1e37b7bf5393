/** Groups the selected test items into CLI runs. */
import type { TestItem } from 'vscode';
import type { Deploy } from '../drill/deploy';
import { builtInItems, exploreFlag, type RunKind, type ToolName, toolNames } from './tools';
import { childrenOf, isFileBacked, kindOf, projectOf, toolOf } from './tree';

/** One run of the CLI. */
export interface Job {
  readonly tool: ToolName;
  readonly project: TestItem;
  /**
   * The items to run. Either races and drills from files (the file itself if it declares none), or a built-in item or some of its
   * scenarios.
   */
  readonly targets: readonly TestItem[];
  /** The built-in item that the job belongs to, such as "Drill the application". Undefined for race and drill files. */
  readonly unwritten?: TestItem;
  readonly args: readonly string[];
}

/** Groups items into jobs by project and tool. Built-in items take minutes, so selecting a project does not include them. */
export function jobsOf(include: readonly TestItem[], exclude: readonly TestItem[] = []): readonly Job[] {
  const expand = (item: TestItem): readonly TestItem[] => {
    if (exclude.includes(item)) return [];
    const kind = kindOf(item);
    // The CLI runs all call pairs of a race together, so run the parent race.
    if (kind === 'scenario' && item.parent && isFileBacked(item.parent)) return [item.parent];
    if (kind !== 'project' && (kind !== 'file' || item.children.size === 0)) return [item];
    return childrenOf(item.children).filter(isFileBacked).flatMap(expand);
  };
  const all = [...new Set(include.flatMap(expand))];
  return [...new Set(all.map(projectOf))].flatMap((project) =>
    toolNames.flatMap((tool) =>
      jobsForProjectAndTool(
        project,
        tool,
        all.filter((item) => projectOf(item) === project && toolOf(item) === tool),
      ),
    ),
  );
}

function jobsForProjectAndTool(project: TestItem, tool: ToolName, items: readonly TestItem[]): readonly Job[] {
  const written = items.filter(isFileBacked);
  const jobs: Job[] = written.length > 0 ? [{ tool, project, targets: written, args: written.map(fileAndLineArgument) }] : [];
  for (const { kind, argument } of builtInItems) {
    const unwritten = childrenOf(project.children).find((item) => kindOf(item) === kind);
    const chosen = items.filter((item) => item === unwritten || item.parent === unwritten);
    if (!unwritten || chosen.length === 0) continue;
    // To rerun scenarios that were recorded from tests, record only those tests again.
    if (chosen.every(({ uri }) => uri?.path.endsWith('_test.exs')))
      jobs.push({ tool, project, unwritten, targets: chosen, args: [argument, ...testArguments(chosen)] });
    else jobs.push({ tool, project, unwritten, targets: [unwritten], args: [argument] });
  }
  return jobs;
}

export const runKindOf = ({ tool, unwritten }: Job): RunKind => (unwritten && kindOf(unwritten) === 'twoNodes' ? 'twoNodes' : tool);

export const isDeploy = ({ unwritten }: Job): boolean => unwritten !== undefined && kindOf(unwritten) === 'deploy';

export function withDeploy(job: Job, deploy: Deploy | undefined): Job {
  return deploy && isDeploy(job)
    ? { ...job, args: [...job.args, `--from=${deploy.from}`, ...(deploy.explores ? [exploreFlag] : [])] }
    : job;
}

export const fileAndLineArgument = ({ uri, range }: TestItem): string => `${uri?.fsPath}${range ? `:${range.start.line + 1}` : ''}`;

/**
 * Returns `file:line` for a single test, and only the files for several: before Elixir 1.16, `mix test` accepts a line only with one file.
 */
function testArguments(items: readonly TestItem[]): readonly string[] {
  return items.length === 1 ? items.map(fileAndLineArgument) : [...new Set(items.flatMap(({ uri }) => uri?.fsPath ?? []))];
}
