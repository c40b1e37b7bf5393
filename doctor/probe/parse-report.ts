/** Reads the records of one run of `probe.exs` into a `Report`. */

import { tryOrUndefined } from '../../core/text/attempt';
import type {
  ClockSample,
  DialResult,
  Distribution,
  Epmd,
  GlobalName,
  Load,
  Mnesia,
  NodeResponse,
  ProcessState,
  RaServer,
  Report,
  Topology,
} from './report';

type Fields = Readonly<Record<string, unknown>>;

const isFields = (value: unknown): value is Fields => typeof value === 'object' && value !== null && !Array.isArray(value);
const asFields = (value: unknown): Fields => (isFields(value) ? value : {});
const asArray = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const asNumber = (value: unknown): number | undefined => (typeof value === 'number' && Number.isFinite(value) ? value : undefined);
const asText = (value: unknown): string | undefined => (typeof value === 'string' ? decode(value) : undefined);
const asSortedTexts = (value: unknown): readonly string[] => [...new Set(asArray(value).flatMap((item) => asText(item) ?? []))].sort();

/** Decodes percent-encoded text. Replaces control and format characters, because the result is printed to a terminal. */
function decode(encoded: string): string {
  // Keep invalid UTF-8 percent-encoded.
  const decoded = tryOrUndefined(() => decodeURIComponent(encoded)) ?? encoded;
  return decoded.replace(/[\p{Cc}\p{Cf}]/gu, '\uFFFD');
}

function mapOf<Value>(value: unknown, read: (item: unknown) => Value | undefined): ReadonlyMap<string, Value> {
  const map = new Map<string, Value>();
  for (const [key, item] of Object.entries(asFields(value))) {
    const known = read(item);
    if (known !== undefined) map.set(decode(key), known);
  }
  return map;
}

/** Undefined if the records are not those of a probe. */
export function parseReport(records: readonly unknown[]): Report | undefined {
  const byNode = new Map<string, Map<string, Fields>>();
  let node: string | undefined;
  for (const record of records.map(asFields)) {
    const [name, part] = [asText(record.node), asText(record.part)];
    if (name === undefined || part === undefined) return undefined;
    byNode.set(name, (byNode.get(name) ?? new Map()).set(part, record));
    if (part === 'probe') node = name;
  }
  const own = node === undefined ? undefined : byNode.get(node);
  const header = asFields(own?.get('probe')?.value);
  const [time, timeout] = [asNumber(header.time), asNumber(header.timeout)];
  if (node === undefined || time === undefined || timeout === undefined) return undefined;
  const answers = [...byNode].map(([name, parts]) => parseAnswer(name, parts));
  return { node, time, timeout, otherCookieFor: asSortedTexts(own?.get('other_cookie_for')?.value), answers };
}

function parseAnswer(node: string, parts: ReadonlyMap<string, Fields>): NodeResponse {
  const part = <Name extends keyof NodeResponse>(
    name: Name,
    read: (value: unknown) => NonNullable<NodeResponse[Name]>,
  ): Partial<NodeResponse> => {
    const value = parts.get(name)?.value;
    return value === undefined || value === null ? {} : { [name]: read(value) };
  };
  return {
    node,
    unread: [...parts].flatMap(([name, { error }]) => (error === undefined ? [] : [{ part: name, timedOut: error === 'timeout' }])),
    isAtProcessLimit: [...parts.values()].some(({ error }) => error === 'no_process'),
    ...part('distribution', (value) => parseDistribution(asFields(value))),
    ...part('epmd', (value) => parseEpmd(asFields(value))),
    ...part('settings', (value) => mapOf(value, asText)),
    ...part('limits', (value) => mapOf(value, asNumber)),
    ...part('load', (value) => asArray(value).map(asFields).map(parseLoad)),
    ...part('processes', (value) => asArray(value).map((sample) => asArray(sample).map(asFields).flatMap(parseProcess))),
    ...part('applications', (value) => mapOf(value, asText)),
    ...part('clock', (value) => ({ os: parseSample(asFields(value).os), erlang: parseSample(asFields(value).erlang) })),
    ...part('global', (value) => ({
      count: asNumber(asFields(value).count) ?? 0,
      names: asArray(asFields(value).names).flatMap(parseGlobalName),
    })),
    ...part('mnesia', (value) => parseMnesia(asFields(value))),
    ...part('ra', (value) => asArray(value).map(asFields).map(parseRaServer)),
    ...part('reach', (value) => asArray(value).map(asFields).flatMap(parseReach)),
    ...part('discovery', (value) => ({
      complete: asFields(value).complete === true,
      topologies: asArray(asFields(value).topologies).map(asFields).map(parseTopology),
    })),
  };
}

function parseDistribution(value: Fields): Distribution {
  return {
    visible: asSortedTexts(value.visible),
    hidden: asSortedTexts(value.hidden),
    isHidden: value.is_hidden === true,
    isShell: value.is_shell === true,
    longNames: typeof value.long_names === 'boolean' ? value.long_names : undefined,
    protocol: asText(value.protocol) ?? 'inet_tcp',
    listensOn: asText(value.interface),
    allowed: asSortedTexts(value.allowed),
    // While the tick time is being changed, the value is `{:ongoing_change_to, seconds}`.
    tickTime: asNumber(value.tick_time) ?? asNumber(asArray(value.tick_time)[1]),
    preventsOverlap: value.prevent_overlap === true,
    connectsAll: value.connect_all !== false && value.global_groups !== true,
    autoConnect: asText(value.auto_connect),
    otp: asText(value.otp),
    release: asText(value.release),
    creation: asNumber(value.creation),
    uptime: asNumber(value.uptime) ?? 0,
  };
}

function parseEpmd(value: Fields): Epmd {
  const names = isFields(value.names) ? mapOf(value.names, asNumber) : undefined;
  return {
    isUsed: value.used === true,
    port: asText(value.port) ?? '4369',
    names,
    listens: asNumber(value.listens),
    dials: asNumber(value.dials),
  };
}

function parseLoad(value: Fields): Load {
  const lock = asArray(asArray(value.lock)[0]);
  const [holder, id] = [asText(lock[0]), asNumber(lock[1])];
  return {
    runQueue: asNumber(value.run_queue) ?? 0,
    schedulers: asNumber(value.schedulers) || 1,
    unsent: mapOf(value.unsent, (link) => ({ bytes: asNumber(asFields(link).bytes) ?? 0, sent: asNumber(asFields(link).sent) ?? 0 })),
    lock: holder === undefined || id === undefined ? undefined : { holder, id },
  };
}

const formatAtom = (atom: string): string => (atom.startsWith('Elixir.') ? atom.slice('Elixir.'.length) : `:${atom}`);

function parseProcess(value: Fields): readonly ProcessState[] {
  const [name, at] = [asText(value.name), asArray(value.at)];
  if (name === undefined) return [];
  const module = asText(at[0]);
  return [
    {
      name: formatAtom(name),
      status: asText(value.status) ?? 'unknown',
      at: module === undefined ? 'an unknown function' : `${formatAtom(module)}.${asText(at[1])}/${asNumber(at[2])}`,
      queue: asNumber(value.queue) ?? 0,
    },
  ];
}

function parseReach(value: Fields): readonly DialResult[] {
  const peer = asText(value.peer);
  const failed = (['dns', 'epmd', 'name', 'port'] as const).find((step) => step === value.failed);
  return peer === undefined
    ? []
    : [{ peer, failed, reason: asText(value.reason), port: asNumber(value.port), names: mapOf(value.names, asNumber) }];
}

function parseSample(value: unknown): ClockSample {
  return { offset: asNumber(asFields(value).offset) ?? 0, error: asNumber(asFields(value).error) ?? Number.POSITIVE_INFINITY };
}

function parseGlobalName(value: unknown): readonly GlobalName[] {
  const [name, hash, holder] = [asText(asFields(value).name), asNumber(asFields(value).hash), asText(asFields(value).holder)];
  if (name === undefined || hash === undefined || holder === undefined) return [];
  return [{ name: name.replace(/"" <> \.\.\.|(?:''|~c"") \+\+ \.\.\./g, '"…"'), hash, holder }];
}

function parseMnesia(value: Fields): Mnesia {
  return {
    status: asText(value.status) ?? 'stopped',
    members: asSortedTexts(value.members),
    running: asSortedTexts(value.running),
    tables: asSortedTexts(value.tables),
    unreadable: asSortedTexts(value.unreadable),
  };
}

function parseRaServer(value: Fields): RaServer {
  const members = asArray(value.members).map((member) => ({
    name: asText(asArray(member)[0]) ?? '',
    node: asText(asArray(member)[1]) ?? '',
  }));
  return {
    name: asText(value.name) ?? '',
    state: asText(value.state) ?? 'unknown',
    isVoter: value.membership !== 'non_voter' && value.membership !== 'promotable',
    members: members.length > 0 ? members : undefined,
    term: asNumber(value.term),
  };
}

function parseTopology(value: Fields): Topology {
  return {
    strategy: (asText(value.strategy) ?? '').replace(/^Elixir\./, ''),
    query: asText(value.query),
    nodes: Array.isArray(value.nodes) ? asSortedTexts(value.nodes) : undefined,
    retries: value.retries !== false,
    isSuspended: value.suspended === true,
  };
}
