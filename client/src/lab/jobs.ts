/** From the items that the user asked for to the runs of the CLI. */
import type { TestItem } from 'vscode';
import { type ToolName, toolNames, tools } from './tools';
import { childrenOf, isWritten, kindOf, projectOf, toolOf } from './tree';

/** One run of the CLI. */
export interface Job {
  readonly tool: ToolName;
  readonly project: TestItem;
  /** Races or drills and files without any, or the item that needs no file, or some of its scenarios. */
  readonly targets: readonly TestItem[];
  /** The item that needs no file, if the scenarios come from there. */
  readonly unwritten?: TestItem;
  readonly args: readonly string[];
}

/** "Race the calls from the tests" and "Drill the application" take minutes, so they run only when they are chosen themselves. */
export function jobsOf(include: readonly TestItem[], exclude: readonly TestItem[] = []): readonly Job[] {
  const expand = (item: TestItem): readonly TestItem[] => {
    if (exclude.includes(item)) return [];
    const kind = kindOf(item);
    // The CLI runs the pairs of a race together.
    if (kind === 'scenario' && item.parent && isWritten(item.parent)) return [item.parent];
    if (kind !== 'project' && (kind !== 'file' || item.children.size === 0)) return [item];
    return childrenOf(item.children).filter(isWritten).flatMap(expand);
  };
  const all = [...new Set(include.flatMap(expand))];
  return [...new Set(all.map(projectOf))].flatMap((project) =>
    toolNames.flatMap((tool) =>
      jobsIn(
        project,
        tool,
        all.filter((item) => projectOf(item) === project && toolOf(item) === tool),
      ),
    ),
  );
}

function jobsIn(project: TestItem, tool: ToolName, items: readonly TestItem[]): readonly Job[] {
  const { kind, argument } = tools[tool].unwritten;
  const written = items.filter(isWritten);
  const others = items.filter((item) => !isWritten(item));
  const jobs: Job[] = written.length > 0 ? [{ tool, project, targets: written, args: written.map(argumentOf) }] : [];
  const unwritten = childrenOf(project.children).find((item) => kindOf(item) === kind);
  if (!unwritten || others.length === 0) return jobs;
  // A scenario from the tests is recorded again from its own test.
  return others.every(({ uri }) => uri?.path.endsWith('_test.exs'))
    ? [...jobs, { tool, project, unwritten, targets: others, args: [argument, ...testArguments(others)] }]
    : [...jobs, { tool, project, unwritten, targets: [unwritten], args: [argument] }];
}

const argumentOf = ({ uri, range }: TestItem): string => `${uri?.fsPath}${range ? `:${range.start.line + 1}` : ''}`;

/** Before Elixir 1.16, `mix test` takes a line only with a single file. */
function testArguments(items: readonly TestItem[]): readonly string[] {
  return items.length === 1 ? items.map(argumentOf) : [...new Set(items.flatMap(({ uri }) => uri?.fsPath ?? []))];
}
