/** The links of a scripted cluster: the script's cut, and the frozen nodes that the others have dropped. */
import { joinWithAnd } from '../../../core/text/words';
import type { Label } from '../../history/drill';
import { isExclusive } from '../../oracles/drill/invariants';
import { joinPeers } from '../discovery';
import { isAlive } from '../member';
import { letNodesNoticeCut, silenceLinks } from '../partition';
import type { Stage } from '../stage';
import { StepError } from './nodes';

type Sides = readonly (readonly Label[])[];

/** Generous: nodes connect and disconnect within seconds, even on a busy machine. */
const connectionTimeoutMs = 30_000;

export class Network {
  #sides: Sides;
  /** The nodes that have not noticed the cut. */
  #unaware: readonly Label[] = [];
  readonly #dropped = new Set<Label>();

  constructor(
    private readonly stage: Stage,
    private readonly labels: readonly Label[],
  ) {
    this.#sides = [labels];
  }

  get isCut(): boolean {
    return this.#sides.length > 1;
  }

  /**
   * Partitions the cluster. If `given` has one side, its nodes are cut off in addition to any existing cut. Several sides replace that cut.
   */
  async cut(given: Sides, noticing: readonly Label[]): Promise<void> {
    const { stage, labels } = this;
    this.#sides = this.#complete(given);
    this.#unaware = labels.filter((label) => !noticing.includes(label));
    const cut = await silenceLinks(stage, this.#parts());
    if (noticing.length === 0) return;
    const { invariants, expressions } = stage.history.drill;
    // Let the sides notice one after the other only if a single-holder invariant or the background writes can observe the interval. The
    // script cannot, since it is blocked in this step.
    if (this.#unaware.length === 0 && (invariants.some(isExclusive) || expressions.write)) await letNodesNoticeCut(stage, cut);
    else {
      const running = noticing.filter((label) => stage.cluster.up.includes(label));
      if (running.length > 0) stage.step(`the cut is noticed by ${joinWithAnd(running)}`);
      this.#apply();
    }
    stage.watch.isPatient = true;
    await this.untilNoticed();
  }

  async heal(): Promise<void> {
    if (!this.isCut) return;
    this.#sides = [this.labels];
    this.#unaware = [];
    this.stage.watch.isPatient = false;
    this.stage.step('the cut heals');
    this.#apply();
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

  /** Waits until each running node is connected to its side, and has dropped dead peers and, if it noticed the cut, the other sides. */
  async untilNoticed(): Promise<void> {
    const { cluster, watch } = this.stage;
    const isCurrent = (label: Label) => {
      const side = this.#parts().find((each) => each.includes(label)) ?? [];
      const peers = watch.latest.get(label)?.peers.filter((peer) => this.labels.includes(peer));
      const mayStay = (peer: Label) => (side.includes(peer) ? isAlive(cluster.member(peer)) : this.#unaware.includes(label));
      return peers?.every(mayStay) && side.every((peer) => peer === label || !cluster.up.includes(peer) || peers.includes(peer));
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
    if (this.#unaware.length > 0 || cluster.members.some(({ state }) => state === 'frozen')) return;
    await cluster.race(Promise.all(cluster.up.map((label) => joinPeers(cluster.member(label).node))));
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
    if (sides.length === 1) cluster.setLinks('open');
    else if (this.#unaware.length === this.labels.length) cluster.setLinks('silent', sides);
    else cluster.setLinks('closed', sides, this.#unaware.length > 0 ? this.#unaware : undefined);
  }
}

function splitOff(sides: Sides, labels: readonly Label[]): Sides {
  const parts = [true, false].flatMap((isNamed) => sides.map((side) => side.filter((label) => labels.includes(label) === isNamed)));
  return parts.filter(({ length }) => length > 0);
}
