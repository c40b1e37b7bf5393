/** The library calls that do the same on every node. */

import type { Code } from '../../../../analysis/summaries/project-code';
import type { Step } from '../../../../analysis/summaries/summary';
import { utilityModules } from '../../../../analysis/summaries/summary';
import { libraryModuleOf, serviceClientModules, splitName } from '../../../../libraries/functions';
import { idFunctions } from '../../../../libraries/uuid';
import { reposOf } from '../../../race/analysis/repos';

const anyOf = (...patterns: readonly string[]): RegExp =>
  new RegExp(`^(?:${patterns.join('|').replaceAll('.', '\\.').replaceAll('*', '.*')})$`);

/** `*` stands for any text. */
const knownCalls = anyOf(
  // Computations, clocks and random values.
  ':(lists|maps|math|queue|array|binary|string|unicode|re|sets|ordsets|orddict|gb_sets|gb_trees|proplists|calendar|rand|crypto).*',
  '(Bitwise|Calendar|Duration|Exception|JSON|Macro|Version|Ecto.(UUID|Multi|Enum)|Gettext|Timex|Money|Phoenix.HTML).*',
  ':erlang.(phash2|*_to_binary|binary_to_(term|integer|float)|system_time|unique_integer|timestamp)|:os.(system_time|timestamp)',
  'System.(system_time|os_time|unique_integer|convert_time_unit)|:timer.(seconds|minutes|hours|tc)|:io_lib.format|:logger.*',
  'Enum.random|Application.app_dir|:code.priv_dir|(|d|n|dn)gettext',
  // The process itself, its tasks, and signals, which reach any node. `pids.ts` handles the calls that need a local pid.
  'Process.(get|put|delete|flag|sleep|monitor|demonitor|link|unlink|exit|(cancel|read)_timer|alive\\?|info)|:erlang.(cancel|read)_timer',
  ':timer.(sleep|cancel|apply_(after|interval))|Task.*|Kernel.spawn*|(GenServer|GenStateMachine|:gen_statem).reply|GenServer.State.*',
  // What covers the cluster, or is outside it.
  'Phoenix.(PubSub|Endpoint|Channel.Server).(broadcast(|_from)!?|unsubscribe)|Phoenix.(Presence|Tracker).(list|get_by_key)',
  ':pg.get_members|(Redix|OAuth2|Swoosh).*',
);

export function isKnownCall(code: Code, { calls, within = '' }: Step): boolean {
  const { module, name } = splitName(calls);
  const library = libraryModuleOf(module);
  if (knownCalls.test(module ? `${library}.${name}` : name) || idFunctions.test(calls)) return true;
  if (serviceClientModules.includes(module) || /^(?:Tesla|Finch)\./.test(module)) return true;
  if (module === '') return importsOnlyUtilities(code, within);
  const repos = reposOf(code);
  const usesDatabase = library === 'Ecto.Repo' || repos.some((repo) => repo.name === module) || calls.startsWith('Oban.insert');
  return usesDatabase && repos.length > 0 && repos.every(({ database }) => database !== undefined && database !== 'SQLite3');
}

/** A name that the project does not define is then one of `Ecto.Query`, or the like. */
function importsOnlyUtilities(code: Code, module: string): boolean {
  const { imports = [], uses = [] } = code.moduleNamed(module) ?? {};
  const isPlain = uses.every((use) => /^(?:GenServer|Agent|Ecto\.Schema)$/.test(use.module));
  return isPlain && imports.length > 0 && imports.every((from) => utilityModules.has(from.module) || from.module === 'Bitwise');
}
