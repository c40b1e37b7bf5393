/** Whether a call of a library does the same on every node of this project. */

import { hasClusterRegistryName } from '../../../../analysis/nodes/cluster-registry';
import type { Code } from '../../../../analysis/summaries/project-code';
import { type Step, utilityModules } from '../../../../analysis/summaries/summary';
import { isSameOnAnyNode, repoModule, serverAdapterPattern, usesRepo } from '../../../../libraries/any-node';
import { splitName } from '../../../../libraries/functions';

export const reposOf = (code: Code): readonly { readonly name: string; readonly adapter: string; readonly path: string }[] =>
  code
    .filesWith([repoModule])
    .flatMap(({ path, modules }) =>
      modules.flatMap(({ name, uses }) =>
        uses.filter((use) => use.module === repoModule).map((use) => ({ name, adapter: use.options.adapter ?? '', path })),
      ),
    );

export function isKnownCall(code: Code, { calls, within = '' }: Pick<Step, 'calls' | 'within'>): boolean {
  const { module } = splitName(calls);
  if (isSameOnAnyNode(calls) || (utilityModules.has(module) && module !== 'Kernel') || hasClusterRegistryName(module)) return true;
  if (module === '') return importsOnlyUtilities(code, within);
  const repos = reposOf(code);
  const named = repos.filter(({ name }) => name === module);
  const used = named.length === 0 && usesRepo(calls) ? repos : named;
  return used.length > 0 && used.every(({ adapter }) => serverAdapterPattern.test(adapter));
}

/** A name that the project does not define is then one of a module without effects, such as that for queries. */
function importsOnlyUtilities(code: Code, module: string): boolean {
  const { imports = [], uses = [] } = code.moduleNamed(module) ?? {};
  const isPlain = uses.every((use) => /^(?:GenServer|Agent|\w+\.Schema)$/.test(use.module));
  return isPlain && imports.length > 0 && imports.every((from) => utilityModules.has(from.module) || from.module === 'Bitwise');
}
