/** The calls that do the same whichever node makes them. */

import { libraryModuleOf, serviceClientModules, splitName } from './functions';
import { idFunctions } from './uuid';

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
  // The process itself, its tasks, and signals, which reach any node. `alive?` and `info` need a local pid.
  'Process.(get|put|delete|flag|sleep|monitor|demonitor|link|unlink|exit|(cancel|read)_timer|alive\\?|info)|:erlang.(cancel|read)_timer',
  ':timer.(sleep|cancel|apply_(after|interval))|Task.*|Kernel.spawn*|(GenServer|GenStateMachine|:gen_statem).reply|GenServer.State.*',
  // What covers the cluster, or is outside it.
  'Phoenix.(PubSub|Endpoint|Channel.Server).(broadcast(|_from)!?|unsubscribe)',
  '(Redix|OAuth2|Swoosh|Tesla|Finch).*',
);

export function isSameOnAnyNode(calls: string): boolean {
  const { module, name } = splitName(calls);
  return (
    knownCalls.test(module ? `${libraryModuleOf(module)}.${name}` : name) ||
    idFunctions.test(calls) ||
    serviceClientModules.includes(module)
  );
}

/** The listings of all nodes that show a change of their own node at once, and that of another node later. */
export const laggingCalls = /(?:Presence|Tracker)\.(?:list|get_by_key)$|^:pg\.get_members$/;

/** What a page or a controller does for its own user. A name without a module comes from its `use`. */
export const pageCalls =
  /^[^.]+$|^Phoenix\.(?:LiveView|Controller|Channel|Token)\.|Presence\.(?:un)?track$|\.subscribe$|^(?:Application|System)\.(?:get|fetch)_env|^:telemetry\./;

export const repoModule = 'Ecto.Repo';

/** Whether the call goes to the project's Repo, whatever its name. */
export const usesRepo = (calls: string): boolean =>
  libraryModuleOf(splitName(calls).module) === repoModule || calls.startsWith('Oban.insert');

/** The adapters of databases that run as a server, which all nodes share. */
export const serverAdapterPattern = /^Ecto\.Adapters\.(?:Postgres|MyXQL|Tds)$/;
