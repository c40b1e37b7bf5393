/** The calls that do the same whichever node makes them. */

import { libraryModuleOf, serviceClientModules, splitName } from './functions';
import { idFunctions } from './uuid';

const anyOf = (...patterns: readonly string[]): RegExp =>
  new RegExp(`^(?:${patterns.join('|').replaceAll('.', '\\.').replaceAll('*', '.*')})$`);

/** `*` stands for any text. */
const knownCalls = anyOf(
  // Computations, clocks and random values.
  ':(lists|maps|math|queue|array|binary|string|unicode|re|sets|ordsets|orddict|gb_sets|gb_trees|proplists|calendar|rand|crypto).*',
  '(Bitwise|Function|Calendar|Duration|Exception|JSON|Macro|Version|Ecto.(UUID|Multi|Enum)|Gettext|Timex|Money|Phoenix.HTML).*',
  ':erlang.(phash2|*_to_binary|binary_to_(term|integer|float|list)|byte_size|system_time|unique_integer|timestamp)|:os.(system_time|timestamp)',
  'System.(system_time|os_time|unique_integer|convert_time_unit)|:timer.(seconds|minutes|hours|tc)|:io_lib.format|:logger.*',
  'Enum.random|Application.app_dir|:code.priv_dir|(|d|n|dn)gettext|match\\?|function_exported\\?|Code.ensure_(loaded|compiled)*',
  ':zlib.((un)?(compress|zip)|g(un)?zip)|(EEx|CSV|NimbleCSV|CBOR|Msgpax|Poison|YamlElixir|Earmark|MDEx|Floki|HtmlSanitizeEx|Bcrypt|Argon2).*',
  // The process itself, its tasks, and signals, which reach any node. `alive?` and `info` need a local pid.
  'Process.(get|put|delete|flag|sleep|monitor|demonitor|link|unlink|exit|(cancel|read)_timer|alive\\?|info|set_label)',
  ':erlang.((cancel|read)_timer|is_process_alive|process_info|process_flag|garbage_collect|monitor|demonitor|make_ref|self)',
  ':timer.(sleep|cancel|apply_(after|interval))|Kernel.spawn*|(GenServer|GenStateMachine|:gen_statem).reply|GenServer.State.*',
  'Task.(start|async|await|yield|shutdown|ignore)*|Task.Supervisor.(start|async)*',
  // What covers the cluster, or is outside it.
  'Phoenix.(PubSub|Endpoint|Channel.Server).(broadcast(|_from)!?|unsubscribe)',
  ':e?rpc.*|:global.*',
  '(Redix|ExAws|OAuth2|Swoosh|Tesla|Finch).*',
);

export function isSameOnAnyNode(calls: string): boolean {
  const { module, name } = splitName(calls);
  return (
    knownCalls.test(module ? `${libraryModuleOf(module)}.${name}` : name) ||
    idFunctions.test(calls) ||
    serviceClientModules.includes(module)
  );
}

/** The library calls whose result is plain data, even if they read something local or get a function or a handle. */
export const plainResults = anyOf(
  '(String|Integer|Float|Atom|Base|Path|URI|Date|Time|DateTime|NaiveDateTime|Jason|JSON|Poison|Decimal|Gettext|Bcrypt|Argon2).*',
  'Regex.(run|scan|replace|split|match\\?|named_captures|escape|source)|Enum.(join|map_join|sum)|Kernel.(inspect|to_string|byte_size|is_*)',
  'File.(read|stat|ls|exists)*|IO.(read|binread|iodata_to_binary)|:ets.(member|info)|Process.(read_timer|alive\\?)',
);

/** The library calls that return what was stored, configured or received. */
export const storedResults = anyOf(
  '(Application|System).(get|fetch|compile)_env*|:ets.(lookup|match|select|tab2list|take|fold)*|:persistent_term.get|Process.get',
  '(GenServer|GenStateMachine|:gen_server|:gen_statem).(call|cast|whereis|start*)|Agent.(get|start*)|Registry.(lookup|select|match|keys|values)',
  '(Dynamic)?Supervisor.(start_child|which_children)|Cachex.(get|fetch)*|(Phoenix|Plug|Ecto|Guardian|Pow|Ueberauth).*',
);

/** The results of these work only on their node, or hold a function, although the calls themselves do the same everywhere. */
export const localHandles = anyOf(
  'Regex.(re)?compile!?|:re.compile|:binary.compile_pattern|:crypto.*_init|:rand.seed*|Stream.*|IO.(bin)?stream|Function.capture',
);

/** The calls that use the disk, the tables or the subscribers of their own node. */
export const localCalls = anyOf(
  '(File|:file|:dets|:ets|:persistent_term|:counters|:atomics|Registry).*|*.(local|direct)_broadcast*|:pg.get_local_members',
);

/** What each node counts for itself. */
export const localCounts = anyOf(
  '(System|:erlang).(unique_integer|monotonic_time)|:ets.(update_counter|info)|:(counters|atomics).(get|add_get|sub_get)',
  'Agent.get_and_update|Registry.count*|(Dynamic)?Supervisor.count_children|:erlang.pid_to_list',
);

/** What a node may read at its boot and expect the other nodes to read too. */
export const bootInputs = anyOf(
  '(Application|System).(get|fetch|compile)_env*|Application.spec|(Config|Dotenvy).*|File.(read|stream|ls|exists|dir)*|:file.consult',
  ':ets.(lookup|match|select|tab2list)*|:persistent_term.get',
);

const nodeWords =
  /(?:^|_)(?:HOSTNAME|NODE|POD|MACHINE|INSTANCE|REPLICA|DYNO|ALLOC|CONTAINER|REGION|ZONE|SHARD|ORDINAL|RANK|ROLE|LEADER|PRIMARY|LOCAL|SELF)(?:_|$)/;
const sharedWords =
  /(?:^|_)(?:MAX|MIN|DEFAULT|ENABLE|DISABLE)_|(?:^|_)(?:SECRET|KEY(?:_BASE|_ID)?|TOKEN|PASS(?:WORD)?|SALT|UR[LI]|DSN|BUCKET|SIZE|LIMIT|TTL|TIMEOUT|INTERVAL|DURATION|MS|SECONDS|MINUTES|ENV|(?:PHX|SMTP)_\w+|CLIENT_ID)$/;

/** Whether the name of an environment variable shows a value of one node, such as its region. */
export const isNodeVariable = (name: string): boolean => nodeWords.test(name);

/** Whether the name of an environment variable shows a setting of the whole deployment: a credential, a service or a limit. */
export const isSharedVariable = (name: string): boolean => sharedWords.test(name) && !nodeWords.test(name);

const freshResults = anyOf(
  ':rand.*|:crypto.(*rand*|generate_key)|Enum.(random|shuffle|take_random)|(Bcrypt|Argon2).*',
  '*.(utc_now|utc_today|local_now|now!?|today)|(System|:erlang|:os).(*_time|timestamp|unique_integer)|:calendar.(local|universal)_time|:timer.tc',
  '(Kernel|:erlang).(self|node|make_ref|spawn*)|(Node|Process).*|Task.(Supervisor.)?start*',
);

/** Whether each call has a result of its own: a random value, a time, or the identity of a node or process. */
export const isFreshResult = (calls: string): boolean => freshResults.test(calls) || idFunctions.test(calls);

/** The listings of all nodes that show a change of their own node at once, and that of another node later. */
export const laggingCalls = /(?:Presence|Tracker)\.(?:list|get_by_key)$|^:pg\.get_members$/;

/** What a page or a controller does for its own user. A name without a module comes from its `use`. */
export const pageCalls =
  /^[^.]+$|^Phoenix\.(?:LiveView|Controller|Channel|Token)\.|Presence\.(?:un)?track$|\.subscribe$|^(?:Application|System)\.(?:get|fetch)_env|^:telemetry\.|Router\.Helpers\.|^Routes\./;

export const repoModule = 'Ecto.Repo';

/** Whether the call goes to the project's Repo, whatever its name. */
export const usesRepo = (calls: string): boolean =>
  libraryModuleOf(splitName(calls).module) === repoModule || calls.startsWith('Oban.insert');

/** The adapters of databases that run as a server, which all nodes share. */
export const serverAdapterPattern = /^Ecto\.Adapters\.(?:Postgres|MyXQL|Tds)$/;
