/** Whether a call of a library does the same on every node of this project. */

import type { Code } from '../../../../analysis/summaries/project-code';
import { type Step, utilityModules } from '../../../../analysis/summaries/summary';
import { isSameOnAnyNode, repoModule, serverAdapterPattern, usesRepo } from '../../../../libraries/any-node';
import { splitName } from '../../../../libraries/functions';
import type { Place } from '../../../../text/positions';

export const reposOf = (code: Code): readonly { readonly name: string; readonly adapter: string; readonly at: Place }[] =>
  code
    .filesWith([repoModule])
    .flatMap(({ path, modules }) =>
      modules.flatMap(({ name, uses }) =>
        uses
          .filter((use) => use.module === repoModule)
          .map((use) => ({ name, adapter: use.options.adapter ?? '', at: { path, range: { start: 0, end: 0 } } })),
      ),
    );

export function isKnownCall(code: Code, { calls, within = '' }: Step): boolean {
  const { module } = splitName(calls);
  if (isSameOnAnyNode(calls)) return true;
  if (module === '') return importsOnlyUtilities(code, within);
  const repos = reposOf(code);
  const isOfRepo = usesRepo(calls) || repos.some(({ name }) => name === module);
  return isOfRepo && repos.length > 0 && repos.every(({ adapter }) => serverAdapterPattern.test(adapter));
}

/** A name that the project does not define is then one of a module without effects, such as that for queries. */
function importsOnlyUtilities(code: Code, module: string): boolean {
  const { imports = [], uses = [] } = code.moduleNamed(module) ?? {};
  const isPlain = uses.every((use) => /^(?:GenServer|Agent|\w+\.Schema)$/.test(use.module));
  return isPlain && imports.length > 0 && imports.every((from) => utilityModules.has(from.module) || from.module === 'Bitwise');
}
