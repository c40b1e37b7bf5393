/** Recognises operations: the library calls that matter to rules because they touch a store, a process, a node or a clock. */

import { distributionModules, type FunctionReference, functionsWhere, libraryFunctionOf, splitName } from './functions';
import type { LibraryFunction } from './library';

/** Every call to one of these modules is an operation, even if no library table lists the function. */
const operationModules: ReadonlySet<string> = new Set([
  ...distributionModules,
  ...':ets :mnesia :net_kernel :ra_system :syn DeltaCrdt Horde.Cluster Horde.Registry Horde.DynamicSupervisor Swarm'.split(' '),
  ...'Agent DynamicSupervisor GenServer Process Registry Task Task.Supervisor'.split(' '),
]);

/** Further functions that can affect a finding, and so count as operations regardless of the library tables. */
const extraOperationNames = [
  ...'binary_to_term phash2 phash crc32 set_cookie disconnect_node is_process_alive process_info node'
    .split(' ')
    .map((name) => `:erlang.${name}`),
  ...'cp cp! copy copy! rename rename! write write!'.split(' ').map((name) => `File.${name}`),
];

const unlistedOperations: ReadonlySet<string> = new Set(['Kernel.node', 'Kernel.self', ...extraOperationNames]);

const isOperationEntry = (row: LibraryFunction | undefined): boolean =>
  row !== undefined && !/^(?:sets field|encodes|decodes|\w+ time)$/.test(row.does);

export const isOperation = (call: FunctionReference): boolean =>
  operationModules.has(call.module ?? '') ||
  isOperationEntry(libraryFunctionOf(call)) ||
  unlistedOperations.has(`${call.module}.${call.name}`);

const lastModuleSegment = (module: string): string => splitName(`.${module}`).name.replace(':', '');

/** Returns a regex source for `Module.function`. It uses only the module's last segment, so that it also matches after an `alias`. */
const callPatternSource = (full: string): string =>
  `${lastModuleSegment(splitName(full).module)}\\.${splitName(full).name.replace(/\W/, '')}`;

const anyWordPattern = (patterns: readonly string[]): RegExp => new RegExp(`\\b(?:${[...new Set(patterns)].join('|')})\\b`);

/** Matches source text that may contain an operation, including calls to conventionally named modules such as `MyApp.Repo`. */
export const operationPattern = anyWordPattern([
  ...[...operationModules].map(lastModuleSegment),
  ...[...functionsWhere(isOperationEntry), ...extraOperationNames].map(callPatternSource),
  String.raw`\w*(?:Repo|Mailer|Endpoint)\.\w+|node|self|send|spawn\w*`,
]);
