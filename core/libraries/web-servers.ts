/** What serves requests, what they cannot do without, and how long each part takes to stop. */

/** The module that an endpoint uses. Before this version of its package, an endpoint starts its own PubSub server. */
export const endpoint = { module: 'Phoenix.Endpoint', package: 'phoenix', ownsPubSubBefore: '1.5.0' } as const;

/** Children that serve the module of their `plug:` option. */
export const webServers: readonly string[] = ['Bandit', 'Plug.Cowboy', 'Plug.Adapters.Cowboy', 'Plug.Adapters.Cowboy2'];

/** Macros of endpoints, routers and sockets that pass a request on to a module, which may pass it on again. */
export const forwarding: readonly string[] = ['plug', 'forward', 'socket'];

/** Any LiveView may render one. */
export const liveComponent = 'Phoenix.LiveComponent';

export const pubSubChild = 'Phoenix.PubSub';
export const trackers: readonly string[] = ['Phoenix.Presence', 'Phoenix.Tracker'];
export const jobsChild = 'Oban';

/** A module that uses one of these is a process, which the functions that it gets from there need. */
export const repos: readonly string[] = ['Ecto.Repo', 'AshPostgres.Repo'];
export const usedProcesses: readonly string[] = [...repos, 'Phoenix.Presence', 'Nebulex.Cache', 'Oban', 'Cloak.Vault'];

/** Modules whose functions take the name of a process or table first. */
export const takingNames = /^(?:GenServer|GenStage|Agent|DynamicSupervisor|Task\.Supervisor|Phoenix\.Tracker|:gen_(?:server|statem)|:ets)$/;

/** Code that reads the configuration of an endpoint, which is there only while it runs. */
export const usingEndpoint = /Endpoint\.[a-z]|[(, ][\w.]*Endpoint[,)]|~p"|(?:Routes|Helpers)\.\w+_(?:url|path)\(/;

/** Code that stops a web server from taking requests. */
export const draining =
  /drain(?!_queue|_jobs)|suspend_listener|stop_listener|terminate_child|Supervisor\.stop|ThousandIsland\.stop|Cowboy\.shutdown/i;

/** A wait for running work when a node stops. */
export interface DrainKind {
  readonly of: 'jobs' | 'requests';
  /** What waits. */
  readonly name: string;
  /** The option, in milliseconds, and the option or child that it is given to. */
  readonly key: string;
  readonly within?: readonly string[];
  /** The package that waits without the option, and for how many seconds. */
  readonly byDefault: { readonly package: string; readonly seconds: number };
}

/** By default, the drainer of a socket pauses only between batches of 10,000 channels. */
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
