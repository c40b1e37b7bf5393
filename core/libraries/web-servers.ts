/** Web servers, the processes that request handlers depend on, and their drain times at shutdown. */

/** Phoenix endpoints. Before version `ownsPubSubBefore`, an endpoint starts its own PubSub server. */
export const endpoint = { module: 'Phoenix.Endpoint', package: 'phoenix', ownsPubSubBefore: '1.5.0' } as const;

/** Children that serve the module of their `plug:` option. */
export const webServers: readonly string[] = ['Bandit', 'Plug.Cowboy', 'Plug.Adapters.Cowboy', 'Plug.Adapters.Cowboy2'];

/** Macros of endpoints, routers and sockets that pass a request on to a module, which may pass it on again. */
export const forwarding: readonly string[] = ['plug', 'forward', 'socket'];

/** Macros of routers that lead to one action. */
export const routeMacros: readonly string[] = 'get post put patch delete options head match live'.split(' ');

/** Matches the plugs and hooks of libraries that keep no record of a request. Phoenix's own function plugs are in lower case. */
export const statelessPlugs =
  /^(?:(?:Plug|Phoenix|Sentry|PromEx|Corsica|CORSPlug|RemoteIp|Tidewave|Absinthe|Guardian|Cldr|Inertia)(?:\.|$)|accepts$|match$|dispatch$|action$|scrub_params$|protect_from_forgery$|fetch_(?:session|cookies|query_params|flash|live_flash)$|put_(?:\w*layout|view|secure_browser_headers)$)/;

/** The behaviour of LiveComponents, which any LiveView may render. */
export const liveComponent = 'Phoenix.LiveComponent';

export const pubSubChild = 'Phoenix.PubSub';
export const trackers: readonly string[] = ['Phoenix.Presence', 'Phoenix.Tracker'];
export const jobsChild = 'Oban';

/** A module that `use`s one of `repos` or `usedProcesses` must be running before its generated functions can be called. */
export const repos: readonly string[] = ['Ecto.Repo', 'AshPostgres.Repo'];
export const usedProcesses: readonly string[] = [...repos, 'Phoenix.Presence', 'Nebulex.Cache', 'Oban', 'Cloak.Vault'];

/** Matches modules whose functions take a process or table name as their first argument. */
export const takingNames = /^(?:GenServer|GenStage|Agent|DynamicSupervisor|Task\.Supervisor|Phoenix\.Tracker|:gen_(?:server|statem)|:ets)$/;

/** Matches code that reads an endpoint's configuration, which exists only while the endpoint runs. */
export const usingEndpoint = /Endpoint\.[a-z]|[(, ][\w.]*Endpoint[,)]|~p"|(?:Routes|Helpers)\.\w+_(?:url|path)\(/;

/** Matches source text that may stop a web server from accepting requests. */
export const draining =
  /drain(?!_queue|_jobs)|suspend_listener|stop_listener|terminate_child|Supervisor\.stop|ThousandIsland\.stop|Cowboy\.shutdown/i;

/** Describes how a library waits for in-flight jobs or requests at shutdown. */
export interface DrainKind {
  readonly of: 'jobs' | 'requests';
  /** The display name of the component that drains. */
  readonly name: string;
  /** `key` is the timeout option, in milliseconds. `within` lists the options or children that it is nested under. */
  readonly key: string;
  readonly within?: readonly string[];
  /** The package that drains even if the option is not set, and its default timeout. */
  readonly byDefault: { readonly package: string; readonly seconds: number };
}

/**
 * The libraries that drain at shutdown. Phoenix's socket drainer is omitted: by default it pauses only between batches of 10,000 channels.
 */
export const drains: readonly DrainKind[] = [
  { of: 'jobs', name: 'Oban', key: 'shutdown_grace_period', byDefault: { package: 'oban', seconds: 15 } },
  {
    of: 'requests',
    name: 'Bandit',
    key: 'shutdown_timeout',
    within: ['thousand_island_options'],
    byDefault: { package: 'bandit', seconds: 15 },
  },
  {
    of: 'requests',
    name: 'the drainer',
    key: 'shutdown',
    within: ['drainer', 'Plug.Cowboy.Drainer'],
    byDefault: { package: 'plug_cowboy', seconds: 5 },
  },
];
