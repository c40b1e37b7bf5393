/** The links of a scripted cluster: the script's cuts, and the frozen nodes that the others have dropped. */
import { joinWithAnd } from '../../../core/text/words';
import type { Label } from '../../history/drill';
import { hasLink, type Link } from '../../history/links';
import { isExclusive } from '../../oracles/drill/invariants';
import { joinPeers } from '../cluster/discovery';
import { isAlive } from '../cluster/member';
import { letNodesNoticeCut, silenceLinks } from '../stage/partition';
import type { Stage } from '../stage/stage';
import { drainLinks, fillLinks } from './backlog';
import { StepError } from './nodes';
import { disconnectIfStuck } from './protocol';

type Sides = readonly (readonly Label[])[];

/** Generous: nodes connect and disconnect within seconds, even on a busy machine. */
const connectionTimeoutMs = 30_000;

export class Network {
  #sides: Sides;
  /** The nodes that have not noticed the cut. */
  #unaware: readonly Label[] = [];
  readonly #dropped = new Set<Label>();
  #hasBacklog = false;

  constructor(
    private readonly stage: Stage,
    private readonly labels: readonly Label[],
  ) {
    this.#sides = [labels];
  }

  get isCut(): boolean {
    return this.#sides.length > 1 || this.stage.cluster.silentLinks.length > 0;
  }

  /**
   * Partitions the cluster. If `given` has one side, its nodes are cut off in addition to any existing cut. Several sides replace that cut.
   */
  async cut(given: Sides, noticing: readonly Label[], hasTraffic: boolean): Promise<void> {
    const { stage, labels } = this;
    this.#sides = this.#complete(given);
    this.#unaware = labels.filter((label) => !noticing.includes(label));
    if (hasTraffic && this.#unaware.length === 0)
      throw new StepError('`traffic: true` fills silent links, but a cut that every node has noticed has none. Remove `noticed:`.');
    const cut = await silenceLinks(stage, this.#parts());
    if (hasTraffic) await this.#fill('the silent links', (from, to) => this.#isSilent(from, to));
    if (noticing.length === 0) return;
    const { invariants, expressions } = stage.history.drill;
    // Let the sides notice one after the other only if a single-holder invariant or the background writes can observe the interval. The
    // script cannot, since it is blocked in this step.
    if (this.#unaware.length === 0 && (invariants.some(isExclusive) || expressions.write || expressions.put))
      await letNodesNoticeCut(stage, cut);
    else {
      const running = noticing.filter((label) => stage.cluster.up.includes(label));
      if (running.length > 0) stage.step(`the cut is noticed by ${joinWithAnd(running)}`);
      this.#apply();
    }
    stage.watch.isPatient = true;
    await this.untilNoticed();
  }

  /** Silences one link until `heal`. A noticed cut that separates the two nodes still closes it. */
  async cutLink(one: Label, other: Label, hasTraffic: boolean): Promise<void> {
    const { cluster, watch } = this.stage;
    if (one === other) throw new StepError(`\`cut_link\` names :${one} twice. Give it two nodes, as in cut_link(:a, :b).`);
    const name = `the link between ${one} and ${other}`;
    if (!hasLink(cluster.silentLinks, one, other)) {
      await cluster.readTickTime();
      cluster.silentLinks = [...cluster.silentLinks, [one, other]];
      watch.isPatient = true;
      this.stage.step(`${name} goes silent`);
      this.#apply();
    }
    if (hasTraffic) await this.#fill(name, (from, to) => hasLink([[one, other]], from, to));
  }

  async heal(): Promise<void> {
    if (!this.isCut) return;
    const { silentLinks } = this.stage.cluster;
    this.#sides = [this.labels];
    this.#unaware = [];
    this.stage.cluster.silentLinks = [];
    this.stage.watch.isPatient = false;
    this.stage.step('the cut heals');
    this.#apply();
    if (this.#hasBacklog) await drainLinks(this.stage.cluster);
    this.#hasBacklog = false;
    await this.#resync(silentLinks);
    await this.untilJoined();
  }

  /** Disconnects a frozen node, simulating the expiry of `net_ticktime`. */
  drop(label: Label): void {
    if (this.#dropped.has(label)) return;
    this.#dropped.add(label);
    if (this.#unaware.length < this.labels.length) this.stage.step(`the other nodes drop ${label}`);
    this.#apply();
  }

  isDropped(label: Label): boolean {
    return this.#dropped.has(label);
  }

  readmit(label: Label): void {
    if (this.#dropped.delete(label)) this.#apply();
  }

  /** Waits until each running node is connected to its side, and has dropped dead peers and the other sides. Ignores silent links. */
  async untilNoticed(): Promise<void> {
    const { cluster, watch } = this.stage;
    const isCurrent = (label: Label) => {
      const side = this.#parts().find((each) => each.includes(label)) ?? [];
      const peers = watch.latest.get(label)?.peers.filter((peer) => this.labels.includes(peer));
      const mayStay = (peer: Label) => this.#isSilent(label, peer) || (side.includes(peer) && isAlive(cluster.member(peer)));
      const isReachable = (peer: Label) => peer !== label && cluster.up.includes(peer) && !this.#isSilent(label, peer);
      return peers?.every(mayStay) && side.filter(isReachable).every((peer) => peers.includes(peer));
    };
    // After a lost connection, `:global` may also disconnect nodes on the same side, so require two good looks in a row.
    let looks = 0;
    const isStable = () => {
      looks = cluster.up.every(isCurrent) ? looks + 1 : 0;
      return looks >= 2;
    };
    if (await this.stage.until(isStable, connectionTimeoutMs)) return;
    throw new StepError(`the connections of the nodes did not settle within ${connectionTimeoutMs / 1000} s of this step.`);
  }

  /** Like `untilNoticed`, and waits for `:global` to merge its names, unless a silent peer would block that. */
  async untilJoined(): Promise<void> {
    const { cluster } = this.stage;
    await this.untilNoticed();
    if (this.#unaware.length > 0 || cluster.silentLinks.length > 0 || cluster.members.some(({ state }) => state === 'frozen')) return;
    await cluster.race(Promise.all(cluster.up.map((label) => joinPeers(cluster.member(label).node))));
  }

  /** Reconnects the healed links over which `:global` is stuck, so that the application is not blamed for names that never merge. */
  async #resync(links: readonly Link[]): Promise<void> {
    const { cluster } = this.stage;
    if (links.length === 0 || cluster.members.some(({ state }) => state === 'frozen')) return;
    await this.untilNoticed();
    for (const [from, to] of links.flatMap(([one, other]): Link[] => [
      [one, other],
      [other, one],
    ])) {
      if (!cluster.up.includes(from) || !cluster.up.includes(to)) continue;
      const asking = cluster.member(from).node.call(disconnectIfStuck, { peer: cluster.nameOf(to) }, connectionTimeoutMs);
      if (!(await cluster.race(asking.catch(() => false)))) continue;
      this.stage.step(`${from} reconnects to ${to}, because :global did not merge their names`);
      await this.untilNoticed();
    }
  }

  /** Whether `from` neither reaches `to` nor can tell. */
  #isSilent(from: Label, to: Label): boolean {
    const areTogether = this.#parts().some((side) => side.includes(from) && side.includes(to));
    return areTogether ? hasLink(this.stage.cluster.silentLinks, from, to) : this.#unaware.includes(from);
  }

  async #fill(name: string, isChosen: (from: Label, to: Label) => boolean): Promise<void> {
    this.#hasBacklog = true;
    await fillLinks(this.stage.cluster, isChosen);
    this.stage.step(`traffic fills ${name}: a send blocks`);
  }

  #complete(given: Sides): Sides {
    const named = given.flat();
    const twice = named.find((label, index) => named.indexOf(label) < index);
    const rest = this.labels.filter((label) => !named.includes(label));
    if (twice) throw new StepError(`\`cut\` names :${twice} twice. Put each node on one side.`);
    if (named.length === 0 || given.some(({ length }) => length === 0 || length === this.labels.length))
      throw new StepError('`cut` needs at least one node on each side, as in cut([:a], [:b, :c]).');
    if (given.length === 1) return splitOff(this.#sides, named);
    const omitted = rest.find((label) => isAlive(this.stage.cluster.member(label)));
    if (omitted) throw new StepError(`\`cut\` leaves out :${omitted}. Put each running node on a side, or name only the side to cut off.`);
    return rest.length > 0 ? [...given, rest] : given;
  }

  #parts(): Sides {
    return [...this.#dropped].reduce((sides, label) => splitOff(sides, [label]), this.#sides);
  }

  #apply(): void {
    const { cluster } = this.stage;
    const sides = this.#parts();
    if (sides.length === 1 && !this.isCut) cluster.setLinks('open');
    else if (sides.length === 1 || this.#unaware.length === this.labels.length) cluster.setLinks('silent', sides);
    else cluster.setLinks('closed', sides, this.#unaware.length > 0 ? this.#unaware : undefined);
  }
}

function splitOff(sides: Sides, labels: readonly Label[]): Sides {
  const parts = [true, false].flatMap((isNamed) => sides.map((side) => side.filter((label) => labels.includes(label) === isNamed)));
  return parts.filter(({ length }) => length > 0);
}
