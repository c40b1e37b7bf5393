/** The library calls that rules are about: those that touch a store, a process, a node or a clock. */

import { distributionModules, functionsWhere, libraryFunctionOf, type Named, splitName } from './functions';
import type { LibraryFunction } from './library';

/** Modules whose every function counts, with or without a row. */
const modules: ReadonlySet<string> = new Set([
  ...distributionModules,
  ...':ets :mnesia :net_kernel :ra_system :syn DeltaCrdt Horde.Cluster Horde.Registry Horde.DynamicSupervisor Swarm'.split(' '),
  ...'Agent DynamicSupervisor GenServer Process Registry Task Task.Supervisor'.split(' '),
]);

/** Without a row, but a finding may turn on them. */
const others = [
  ...'binary_to_term phash2 phash crc32 set_cookie disconnect_node is_process_alive process_info node'
    .split(' ')
    .map((name) => `:erlang.${name}`),
  ...'cp cp! copy copy! rename rename! write write!'.split(' ').map((name) => `File.${name}`),
];

const withoutRow: ReadonlySet<string> = new Set(['Kernel.node', 'Kernel.self', ...others]);

const acts = (row: LibraryFunction | undefined): boolean =>
  row !== undefined && !/^(?:sets field|encodes|decodes|\w+ time)$/.test(row.does);

export const isOperation = (call: Named): boolean =>
  modules.has(call.module ?? '') || acts(libraryFunctionOf(call)) || withoutRow.has(`${call.module}.${call.name}`);

const lastPartOf = (module: string): string => splitName(`.${module}`).name.replace(':', '');

/** `GenServer.call` however its module is aliased. */
const written = (full: string): string => `${lastPartOf(splitName(full).module)}\\.${splitName(full).name.replace(/\W/, '')}`;

const textOf = (patterns: readonly string[]): RegExp => new RegExp(`\\b(?:${[...new Set(patterns)].join('|')})\\b`);

/** Matches the text of a function that may have an operation. A module of the project that is named after its library counts too. */
export const operationText = textOf([
  ...[...modules].map(lastPartOf),
  ...[...functionsWhere(acts), ...others].map(written),
  String.raw`\w*(?:Repo|Mailer|Endpoint)\.\w+|node|self|send|spawn\w*`,
]);
