/** The arguments with which *Design this…* opens the design wizard. The wizard detects the project's stack itself. */
import type { FileFacts } from '../elixir/facts';
import type { LintFinding } from '../lint/linter';
import type { DesignKind } from '../lint/rule';
import { appAt } from '../project/project';
import { contains, type Range } from '../text/positions';
import type { LintedFile } from './linting';

export interface DesignSubject {
  /** The innermost module around the finding. */
  readonly name?: string;
  /** The folder of the file's `mix.exs`, relative to the project root. In an umbrella, that of the child application. */
  readonly project?: string;
}

export const designKindOf = ({ designKind, rule }: LintFinding): DesignKind | undefined => designKind ?? rule.designKind;

/** The wizard accepts a one-line name of at most 100 characters, but a module named by an atom may contain any text. */
const usableName = /^\P{C}{1,100}$/u;

export function designNameAt({ modules }: FileFacts, range: Range): Pick<DesignSubject, 'name'> {
  const around = modules.filter((module) => contains(module.range, range));
  const { name = '' } = around.sort((a, b) => b.range.start - a.range.start)[0] ?? {};
  return usableName.test(name) ? { name } : {};
}

export function designSubjectOf({ range }: LintFinding, { facts, project, settings }: LintedFile): DesignSubject {
  return {
    ...designNameAt(facts(), range),
    ...(settings.root !== undefined && { project: appAt(project?.apps ?? [], settings.path)?.root ?? '' }),
  };
}
