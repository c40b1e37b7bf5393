/** A deterministic discrete-event simulator: runs a protocol on simulated nodes with virtual time and seeded randomness. */
import { createClaimTracker } from './claims';
import { type Clock, createClock } from './clock';
import { type Answer, describeAnswer, describeFault, describeRequest } from './describe';
import { distribution } from './distribution';
import type { Host, PendingRequest, Protocol, Replica } from './protocol';
import { randomFrom } from './random';
import type { Fault, Frame, Network, NodeName, NodeView, Operation, Request, Scenario, Trace } from './types';
import { isRequest, nodeNames } from './types';

export interface Plan extends Pick<Scenario, 'nodes' | 'steps' | 'options' | 'seed' | 'network'> {
  readonly until: number;
  /** Records no frames, which makes a run many times faster. */
  readonly silent?: true;
  /** Frames also show each node's connections and log. */
  readonly detailed?: true;
}

/** Erlang's default `net_ticktime` is 60 seconds; here it is one, so that a run fits a page. */
const defaultNetwork: Network = {
  latency: [5, 5],
  loss: 0,
  duplicate: 0,
  tick: 1000,
  reconnect: 1000,
  preventOverlapping: true,
  timeout: 1000,
};

interface Machine {
  readonly name: NodeName;
  readonly clock: Clock;
  up: boolean;
  /** The boot count, used to discard timers set before a crash. */
  boots: number;
  /** Callbacks deferred until a frozen node resumes. Undefined unless it is frozen. */
  backlog: (() => void)[] | undefined;
}

/** A client request in progress. `answer` is set once the client has a response. */
interface OpenOperation {
  readonly id: number;
  readonly request: Request;
  answer?: Omit<Operation, 'id' | 'request'>;
  /** How many times the request was forwarded. */
  hops: number;
}

/** Milliseconds between polls of the nodes' state, which catch changes that log no event. */
const pollIntervalMs = 250;

const timedOut: Answer = { outcome: 'failed', reason: 'no answer', uncertain: true };

/** The difference in initial uptime between consecutive nodes, in ms, as after a rolling deploy. The last node has been up longest. */
const uptimeStep = 10_000;

/** Runs a plan to its end. The same plan always gives the same trace. */
export function run<Message, Disk>(protocol: Protocol<Message, Disk>, plan: Plan): Trace {
  const { options = {}, until, silent = false } = plan;
  const network = { ...defaultNetwork, ...plan.network };
  const names = protocol.database ? [...nodeNames(plan.nodes), 'db'] : nodeNames(plan.nodes);
  const next = randomFrom(plan.seed ?? 1);
  const random = (low: number, high: number): number => low + Math.floor(next() * (high - low + 1));
  const machines = names.map(
    (name, index): Machine => ({
      name,
      clock: createClock(() => now, schedule, index * uptimeStep),
      up: false,
      boots: 0,
      backlog: undefined,
    }),
  );
  const chance = (share: number): boolean => share > 0 && next() < share;
  const messages = { sent: 0, delivered: 0 };
  const replicas: (Replica<Message, Disk> | undefined)[] = [];
  const disks: (Disk | undefined)[] = [];
  const operations: OpenOperation[] = [];
  const claims = createClaimTracker();
  const frames: Frame[] = [];
  let events: string[] = [];
  let now = 0;

  // The event queue, sorted latest first so that `pop` returns the next event. Simultaneous events run in scheduling order.
  const eventQueue: { readonly at: number; readonly act: () => void }[] = [];

  function schedule(delay: number, act: () => void): void {
    const at = now + delay;
    let low = 0;
    let high = eventQueue.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((eventQueue[middle]?.at ?? 0) <= at) high = middle;
      else low = middle + 1;
    }
    eventQueue.splice(low, 0, { at, act });
  }

  const machine = (node: number): Machine => machines[node] as Machine;
  const indexOf = (name: NodeName): number => names.indexOf(name);

  function logEvent(event: string): void {
    if (!silent) events.push(event);
  }

  /** Runs something on a node: now, or when it is no longer frozen. */
  function runOn(node: number, act: () => void): void {
    const { backlog } = machine(node);
    if (backlog) backlog.push(act);
    else act();
  }

  const wires = distribution({
    network,
    size: names.length,
    mesh: plan.nodes,
    now: () => now,
    schedule,
    random,
    latency: () => random(...network.latency),
    clockRate: (node) => machine(node).clock.rate(),
    up: (node) => machine(node).up,
    nodeUp: (node, peer) => replicas[node]?.nodeUp?.(peer),
    nodeDown: (node, peer) => runOn(node, () => replicas[node]?.nodeDown?.(peer)),
    note: (node, text) => logEvent(`${names[node]} ${text}`),
    name: (node) => names[node] as string,
  });

  function send(from: number, to: number, receive: () => void): void {
    messages.sent++;
    wires.send(from, to, () => {
      if (!machine(to).up) return;
      messages.delivered++;
      receive();
    });
  }

  function hostOf(self: number, first: boolean): Host<Message> {
    const own = machine(self);
    const { boots, name, clock } = own;
    return {
      self,
      size: names.length,
      first,
      name: (node) => names[node] as string,
      monotonic: clock.monotonic,
      wall: clock.wall,
      send(to, message) {
        const copies = chance(network.loss) ? 0 : chance(network.duplicate) ? 2 : 1;
        for (let copy = 0; copy < copies; copy++) send(self, to, () => replicas[to]?.receive(self, message));
      },
      after(delay, act) {
        let cancelled = false;
        clock.after(delay, () =>
          runOn(self, () => {
            if (!cancelled && own.up && own.boots === boots) act();
          }),
        );
        return () => {
          cancelled = true;
        };
      },
      random,
      connected: () => wires.connected(self),
      accept(request, value) {
        if (request.do === 'take') claims.hold(now, request.key, value ?? request.value);
        answer(self, request, { outcome: 'yes', ...((request.do === 'read' || request.do === 'remove') && { value: value ?? 'nothing' }) });
      },
      decline: (request, reason) => answer(self, request, { outcome: 'no', reason }),
      fail: (request, reason) => answer(self, request, { outcome: 'failed', reason }),
      forward: (request, to) => forward(self, request, to),
      hold: (key) => claims.hold(now, key, name),
      release: (key) => claims.release(now, key, name),
      note: (text) => logEvent(`${name} ${text}`),
    };
  }

  function boot(node: number, first: boolean): void {
    const own = machine(node);
    if (own.up) return;
    own.up = true;
    own.boots++;
    if (!first) own.clock.restart();
    const disk = disks[node];
    disks[node] = undefined;
    replicas[node] = protocol.start(hostOf(node, first), options, disk);
    wires.started(node);
  }

  function crash(node: number): void {
    const own = machine(node);
    if (!own.up) return;
    disks[node] = replicas[node]?.disk?.();
    replicas[node] = undefined;
    own.up = false;
    own.backlog = undefined;
    wires.setFrozen(node, false);
    claims.forget(now, own.name);
    wires.crashed(node);
    for (const operation of operations)
      if (operation.request.node === own.name) settle(operation, { outcome: 'failed', reason: `${own.name} crashed`, uncertain: true });
  }

  function setFrozen(node: number, frozen: boolean): void {
    const own = machine(node);
    const { backlog = [] } = own;
    if (!own.up) return;
    own.backlog = frozen ? backlog : undefined;
    wires.setFrozen(node, frozen);
    if (!frozen) for (const act of backlog) act();
  }

  // Clients

  function ask(request: Request): void {
    const operation: OpenOperation = { id: operations.length + 1, request, hops: 0 };
    operations.push(operation);
    const node = indexOf(request.node);
    if (!machine(node).up) settle(operation, { outcome: 'failed', reason: `${request.node} is down` });
    schedule(network.timeout, () => settle(operation, timedOut));
    runOn(node, () => replicas[node]?.request({ ...request, id: operation.id }));
  }

  function forward(from: number, request: PendingRequest, to: number): void {
    const operation = operations[request.id - 1];
    if (operation === undefined || ++operation.hops > 4) return;
    send(from, to, () => replicas[to]?.request(request));
  }

  /** The answer travels to the node that the client asked, and may get lost on the way. */
  function answer(from: number, request: PendingRequest, reply: Answer): void {
    const operation = operations[request.id - 1];
    if (operation === undefined) return;
    const asked = indexOf(operation.request.node);
    if (asked === from) settle(operation, reply);
    else send(from, asked, () => settle(operation, reply));
  }

  function settle(operation: OpenOperation, answer: Answer): void {
    if (operation.answer) return;
    operation.answer = { ...answer, answeredAt: Math.round(now) };
    logEvent(`${describeRequest(operation.request)}: ${describeAnswer(answer)}`);
  }

  // Faults

  function inflict(fault: Fault): void {
    logEvent(describeFault(fault));
    switch (fault.do) {
      case 'cut':
        if (fault.oneWay) wires.cutOneWay(indexOf(fault.link[0]), indexOf(fault.link[1]));
        else wires.setLink(indexOf(fault.link[0]), indexOf(fault.link[1]), false);
        break;
      case 'heal':
        if (fault.link) wires.setLink(indexOf(fault.link[0]), indexOf(fault.link[1]), true);
        else split([names]);
        break;
      case 'split':
        split(fault.groups);
        break;
      case 'crash':
        crash(indexOf(fault.node));
        break;
      case 'restart':
        boot(indexOf(fault.node), false);
        break;
      case 'freeze':
      case 'thaw':
        setFrozen(indexOf(fault.node), fault.do === 'freeze');
        break;
      case 'drift':
        machine(indexOf(fault.node)).clock.setRate(fault.rate);
        break;
      case 'clock':
        machine(indexOf(fault.node)).clock.jump(fault.jump);
    }
  }

  function split(groups: readonly (readonly NodeName[])[]): void {
    const group = names.map((name) => groups.findIndex((members) => members.includes(name)));
    for (let a = 0; a < names.length; a++) for (let b = a + 1; b < names.length; b++) wires.setLink(a, b, group[a] === group[b]);
  }

  /** Records a frame if events were logged or the nodes' state has changed. */
  function flush(): void {
    const nodes = silent ? [] : machines.map(viewOf);
    if (events.length === 0 && stateOf(nodes) === stateOf(frames.at(-1)?.nodes ?? [])) return;
    const pairs = (matches: (a: number, b: number) => boolean) =>
      names.flatMap((a, i) => names.flatMap((b, j) => (matches(i, j) ? [[a, b] as const] : [])));
    const cut = pairs((a, b) => a < b && (wires.isBlocked(a, b) || wires.isBlocked(b, a)));
    const oneWay = pairs((a, b) => wires.isBlocked(a, b) && !wires.isBlocked(b, a));
    frames.push({ at: Math.round(now), events, nodes, cut, oneWay });
    events = [];
  }

  function viewOf({ name, up, clock, backlog }: Machine, index: number): NodeView {
    const replica = replicas[index];
    const { role, active = false, data, leader, term }: ReturnType<Replica<Message>['view']> = replica?.view() ?? { role: 'down' };
    const offset = Math.round(clock.wall() - now);
    const isDeposed = active && term !== undefined && replicas.some((other) => other?.view().active && (other.view().term ?? 0) > term);
    return {
      name,
      up,
      role,
      active,
      ...(isDeposed && { deposed: true }),
      ...(data && { data: Object.fromEntries([...data].sort(([a], [b]) => (a < b ? -1 : 1))) }),
      ...(backlog && { frozen: true }),
      ...((offset !== 0 || clock.rate() !== 1) && { clock: { rate: clock.rate(), offset } }),
      ...(plan.detailed && {
        details: {
          connected: wires.connected(index).map((peer) => machine(peer).name),
          ...(leader !== undefined && { leader: machine(leader).name }),
          ...replica?.log?.(),
        },
      }),
    };
  }

  function look(): void {
    flush();
    schedule(pollIntervalMs, look);
  }

  logEvent('the cluster starts');
  if (!silent) schedule(pollIntervalMs, look);
  for (const index of names.keys()) boot(index, true);
  for (const step of plan.steps) schedule(step.at, () => (isRequest(step) ? ask(step) : inflict(step)));
  for (let event = eventQueue.pop(); event !== undefined && event.at <= until; event = eventQueue.pop()) {
    if (events.length > 0 && Math.round(event.at) > Math.round(now)) flush();
    now = event.at;
    event.act();
  }
  flush();
  now = until;
  for (const operation of operations) settle(operation, timedOut);
  logEvent('the run ends');
  flush();
  return {
    until,
    frames,
    operations: operations.flatMap(({ id, request, answer }) => (answer ? [{ id, request, ...answer }] : [])),
    clashes: claims.clashes(until),
    holds: claims.holds(until),
    messages,
  };
}

/** Serializes the nodes' state to detect changes. Omits clock offsets, which change constantly under drift. */
function stateOf(nodes: readonly NodeView[]): string {
  return JSON.stringify(nodes.map((node) => ({ ...node, clock: node.clock?.rate })));
}
