/** Reads the records of one run of `probe.exs` into a `Report`. */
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
const fields = (value: unknown): Fields => (isFields(value) ? value : {});
const list = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const number = (value: unknown): number | undefined => (typeof value === 'number' && Number.isFinite(value) ? value : undefined);
const text = (value: unknown): string | undefined => (typeof value === 'string' ? decode(value) : undefined);
const texts = (value: unknown): readonly string[] => [...new Set(list(value).flatMap((item) => text(item) ?? []))].sort();

/** Decodes percent-encoded text. Replaces control and format characters, because the result is printed to a terminal. */
function decode(encoded: string): string {
  let decoded = encoded;
  try {
    decoded = decodeURIComponent(encoded);
  } catch {
    // Keep invalid UTF-8 percent-encoded.
  }
  return decoded.replace(/[\p{Cc}\p{Cf}]/gu, '\uFFFD');
}

function mapOf<Value>(value: unknown, read: (item: unknown) => Value | undefined): ReadonlyMap<string, Value> {
  const map = new Map<string, Value>();
  for (const [key, item] of Object.entries(fields(value))) {
    const known = read(item);
    if (known !== undefined) map.set(decode(key), known);
  }
  return map;
}

/** Undefined if the records are not those of a probe. */
export function parseReport(records: readonly unknown[]): Report | undefined {
  const byNode = new Map<string, Map<string, Fields>>();
  let node: string | undefined;
  for (const record of records.map(fields)) {
    const [name, part] = [text(record.node), text(record.part)];
    if (name === undefined || part === undefined) return undefined;
    byNode.set(name, (byNode.get(name) ?? new Map()).set(part, record));
    if (part === 'probe') node = name;
  }
  const own = node === undefined ? undefined : byNode.get(node);
  const header = fields(own?.get('probe')?.value);
  const [time, timeout] = [number(header.time), number(header.timeout)];
  if (node === undefined || time === undefined || timeout === undefined) return undefined;
  const answers = [...byNode].map(([name, parts]) => parseAnswer(name, parts));
  return { node, time, timeout, otherCookieFor: texts(own?.get('other_cookie_for')?.value), answers };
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
    ...part('distribution', (value) => parseDistribution(fields(value))),
    ...part('epmd', (value) => parseEpmd(fields(value))),
    ...part('settings', (value) => mapOf(value, text)),
    ...part('limits', (value) => mapOf(value, number)),
    ...part('load', (value) => list(value).map(fields).map(parseLoad)),
    ...part('processes', (value) => list(value).map((sample) => list(sample).map(fields).flatMap(parseProcess))),
    ...part('applications', (value) => mapOf(value, text)),
    ...part('clock', (value) => ({ os: parseSample(fields(value).os), erlang: parseSample(fields(value).erlang) })),
    ...part('global', (value) => ({ count: number(fields(value).count) ?? 0, names: list(fields(value).names).flatMap(parseGlobalName) })),
    ...part('mnesia', (value) => parseMnesia(fields(value))),
    ...part('ra', (value) => list(value).map(fields).map(parseRaServer)),
    ...part('reach', (value) => list(value).map(fields).flatMap(parseReach)),
    ...part('discovery', (value) => ({
      complete: fields(value).complete === true,
      topologies: list(fields(value).topologies).map(fields).map(parseTopology),
    })),
  };
}

function parseDistribution(value: Fields): Distribution {
  return {
    visible: texts(value.visible),
    hidden: texts(value.hidden),
    isHidden: value.is_hidden === true,
    isShell: value.is_shell === true,
    longNames: typeof value.long_names === 'boolean' ? value.long_names : undefined,
    protocol: text(value.protocol) ?? 'inet_tcp',
    listensOn: text(value.interface),
    allowed: texts(value.allowed),
    // While the tick time is being changed, the value is `{:ongoing_change_to, seconds}`.
    tickTime: number(value.tick_time) ?? number(list(value.tick_time)[1]),
    preventsOverlap: value.prevent_overlap === true,
    connectsAll: value.connect_all !== false && value.global_groups !== true,
    autoConnect: text(value.auto_connect),
    otp: text(value.otp),
    release: text(value.release),
    creation: number(value.creation),
    uptime: number(value.uptime) ?? 0,
  };
}

function parseEpmd(value: Fields): Epmd {
  const names = isFields(value.names) ? mapOf(value.names, number) : undefined;
  return {
    isUsed: value.used === true,
    port: text(value.port) ?? '4369',
    names,
    listens: number(value.listens),
    dials: number(value.dials),
  };
}

function parseLoad(value: Fields): Load {
  const lock = list(list(value.lock)[0]);
  const [holder, id] = [text(lock[0]), number(lock[1])];
  return {
    runQueue: number(value.run_queue) ?? 0,
    schedulers: number(value.schedulers) || 1,
    unsent: mapOf(value.unsent, (link) => ({ bytes: number(fields(link).bytes) ?? 0, sent: number(fields(link).sent) ?? 0 })),
    lock: holder === undefined || id === undefined ? undefined : { holder, id },
  };
}

const formatAtom = (atom: string): string => (atom.startsWith('Elixir.') ? atom.slice('Elixir.'.length) : `:${atom}`);

function parseProcess(value: Fields): readonly ProcessState[] {
  const [name, at] = [text(value.name), list(value.at)];
  if (name === undefined) return [];
  const module = text(at[0]);
  return [
    {
      name: formatAtom(name),
      status: text(value.status) ?? 'unknown',
      at: module === undefined ? 'an unknown function' : `${formatAtom(module)}.${text(at[1])}/${number(at[2])}`,
      queue: number(value.queue) ?? 0,
    },
  ];
}

function parseReach(value: Fields): readonly DialResult[] {
  const peer = text(value.peer);
  const failed = (['dns', 'epmd', 'name', 'port'] as const).find((step) => step === value.failed);
  return peer === undefined
    ? []
    : [{ peer, failed, reason: text(value.reason), port: number(value.port), names: mapOf(value.names, number) }];
}

function parseSample(value: unknown): ClockSample {
  return { offset: number(fields(value).offset) ?? 0, error: number(fields(value).error) ?? Number.POSITIVE_INFINITY };
}

function parseGlobalName(value: unknown): readonly GlobalName[] {
  const [name, hash, holder] = [text(fields(value).name), number(fields(value).hash), text(fields(value).holder)];
  if (name === undefined || hash === undefined || holder === undefined) return [];
  return [{ name: name.replace(/"" <> \.\.\.|(?:''|~c"") \+\+ \.\.\./g, '"…"'), hash, holder }];
}

function parseMnesia(value: Fields): Mnesia {
  return {
    status: text(value.status) ?? 'stopped',
    members: texts(value.members),
    running: texts(value.running),
    tables: texts(value.tables),
    unreadable: texts(value.unreadable),
  };
}

function parseRaServer(value: Fields): RaServer {
  const members = list(value.members).map((member) => ({ name: text(list(member)[0]) ?? '', node: text(list(member)[1]) ?? '' }));
  return {
    name: text(value.name) ?? '',
    state: text(value.state) ?? 'unknown',
    isVoter: value.membership !== 'non_voter' && value.membership !== 'promotable',
    members: members.length > 0 ? members : undefined,
    term: number(value.term),
  };
}

function parseTopology(value: Fields): Topology {
  return {
    strategy: (text(value.strategy) ?? '').replace(/^Elixir\./, ''),
    query: text(value.query),
    nodes: Array.isArray(value.nodes) ? texts(value.nodes) : undefined,
    retries: value.retries !== false,
    isSuspended: value.suspended === true,
  };
}
