/**
 * Phoenix and Plug. Entries for `Phoenix.Endpoint` apply to every endpoint of the project. A pid in a `Phoenix.Token` may be remote,
 * because the client can present the token to any node.
 */
import type { Behaviours, LibraryFunctionTable, Packages } from './library';

export const functions: LibraryFunctionTable = [
  ['Phoenix.Channel.Server', 'tells all nodes', 'broadcast', { topic: 1, value: 2, isEvent: true }],
  ['Phoenix.Channel.Server', 'tells all nodes', 'broadcast_from', { topic: 2, value: 3, isEvent: true }],
  ['Phoenix.Endpoint', 'tells all nodes', 'broadcast', { topic: 0, value: 1, isEvent: true }],
  ['Phoenix.Endpoint', 'tells all nodes', 'broadcast_from', { topic: 1, value: 2, isEvent: true }],
  ['Phoenix.Endpoint', 'listens', 'subscribe', { topic: 0 }],
  ['Phoenix.Token', 'finds processes', 'verify decrypt'],
  ['Phoenix.Presence', 'writes store', 'track update', { value: 2, leaves: 'is replicated to other nodes' }],
  ['Phoenix.Component', 'sets field', 'assign'],
  ['Phoenix.LiveView', 'sets field', 'assign'],
  ['Phoenix.LiveView', 'another process', 'start_async assign_async stream_async', { isImported: true }],
  ['Phoenix.Socket', 'sets field', 'assign'],
  ['Plug.Crypto', 'decodes', 'non_executable_binary_to_term', { remotePids: true }],
  ['Plug.Conn', 'reads request', 'read_body read_part_body get_req_header'],
];

export const usualNames = { 'Phoenix.Endpoint': /\bEndpoint$|^endpoint$/, 'Phoenix.Presence': /\bPresence$/ };

export const pureModules = ['Phoenix.Component', 'Plug.Conn'];

/** Modules that build the response to a request or an event. */
export const responseModules = ['Phoenix.Controller', 'Phoenix.LiveView', 'Phoenix.Token'];

/** What controllers and LiveViews import to read a request and to answer it. */
export const importedFunctions: readonly string[] = [
  ...'get_req_header get_session get_connect_info get_connect_params connected?'.split(' '),
  ...'assign assign_new update attach_hook stream stream_insert stream_delete to_form put_flash clear_flash'.split(' '),
  ...'put_status put_view json text html render redirect send_resp halt push_navigate push_patch push_event'.split(' '),
];

const genServerCallbacks = 'handle_info/2 handle_call/3 handle_cast/2 terminate/2';
const liveViewTraits = { isProcess: true, per: 'LiveView' } as const;

export const behaviours: Behaviours = {
  Plug: { callbacks: 'init/1 call/2', per: 'request', takes: { struct: 'Plug.Conn', variable: 'conn' } },
  'Phoenix.LiveView': {
    ...liveViewTraits,
    callbacks: `mount/3 handle_params/3 handle_event/3 handle_async/3 ${genServerCallbacks}`,
    usedAs: 'live_view',
  },
  'Phoenix.LiveComponent': { ...liveViewTraits, callbacks: 'mount/1 update/2 handle_event/3 handle_async/3', usedAs: 'live_component' },
  'Phoenix.Channel': {
    callbacks: `join/3 handle_in/3 handle_out/3 ${genServerCallbacks}`,
    isProcess: true,
    per: 'connection',
    usedAs: 'channel',
  },
  'Phoenix.Socket.Transport': { callbacks: 'init/1 connect/1 handle_in/2 handle_info/2 terminate/2', isProcess: true, per: 'connection' },
  'Phoenix.Tracker': { callbacks: 'init/1 handle_diff/2 handle_info/2', isProcess: true },
  'Phoenix.Presence': { callbacks: 'init/1 handle_metas/4 fetch/2', isProcess: true },
};

export const packages: Packages = { phoenix: { requirement: '~> 1.7' }, dns_cluster: { discovery: 'by itself', requirement: '~> 0.2' } };

export const sessions = { 'Plug.Session': { store: 'ets', advice: 'use `store: :cookie`' } };

export const inputs = {
  'Phoenix.Channel.handle_in/3': { index: 1, from: 'socket' },
  'Phoenix.Channel.join/3': { index: 1, from: 'socket' },
  'Phoenix.Socket.Transport.handle_in/2': { index: 0, from: 'socket' },
  'Phoenix.LiveView.mount/3': { index: 0, from: 'request' },
  'Phoenix.LiveView.handle_params/3': { index: 0, from: 'request' },
  'Phoenix.LiveView.handle_event/3': { index: 1, from: 'request' },
  'Phoenix.LiveComponent.handle_event/3': { index: 1, from: 'request' },
} as const;

export const cookieReads = ['Plug.Conn.fetch_cookies/2', '?.fetch_cookies/2'];

/** Like `binary_to_term`, but it refuses functions. */
export const decoder = 'Plug.Crypto.non_executable_binary_to_term';

/** The child that `dns_cluster` discovers nodes with. */
export const dnsClusterChild = 'DNSCluster';
export const dnsClusterPackage = 'dns_cluster';

/** Matches HTTP server modules, and the functions of Bandit and Plug.Cowboy. */
export const httpServers = /Endpoint$|^(?:Bandit|Plug\.Cowboy)\b/;
