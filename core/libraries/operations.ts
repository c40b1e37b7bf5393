/** The library calls that rules are about: those that touch a store, a process, a node or a clock. */

import { distributionModules, functionsWhere, libraryFunctionOf, type Named, splitName, wordsFor } from './functions';
import type { LibraryFunction } from './library';

/** Modules whose every function counts, with or without a row. */
const modules: ReadonlySet<string> = new Set([
  ...distributionModules,
  ...':ets :mnesia :net_kernel :ra_system :syn DeltaCrdt Horde.Cluster Horde.Registry Horde.DynamicSupervisor Swarm'.split(' '),
  ...'Agent DynamicSupervisor GenServer Process Registry Task Task.Supervisor'.split(' '),
]);

/** Without a row, but a finding may turn on them. */
const others = [
  'Kernel.node',
  'Kernel.self',
  ...'binary_to_term phash2 phash crc32 set_cookie disconnect_node is_process_alive process_info node'
    .split(' ')
    .map((name) => `:erlang.${name}`),
  ...'cp cp! copy copy! rename rename! write write!'.split(' ').map((name) => `File.${name}`),
];

const acts = (row: LibraryFunction | undefined): boolean =>
  row !== undefined && !/^(?:sets field|encodes|decodes|\w+ time)$/.test(row.does);

export const isOperation = (call: Named): boolean =>
  modules.has(call.module ?? '') || acts(libraryFunctionOf(call)) || others.includes(`${call.module}.${call.name}`);

const named = [...functionsWhere(acts), ...others].map(splitName);
/** Of these modules only a few functions count, and their names are rarer than that of the module. */
const common = /^(?:Kernel|DateTime|NaiveDateTime|Date|Time|Enum|System|File|Map|:erlang|:timer)$/;
const lastParts = (names: readonly string[]) => wordsFor(names.map((name) => splitName(`.${name}`).name));

/** Matches the text of a function that may have an operation. */
export const operationText = new RegExp(
  `\\b(?:${[
    ...lastParts([...modules, ...named.flatMap(({ module }) => (common.test(module) ? [] : module))]),
    ...new Set(named.flatMap(({ module, name }) => (common.test(module) ? name.replace(/\W/, '') : []))),
  ].join('|')})\\b|Repo\\b`,
);
