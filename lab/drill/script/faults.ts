/** Carries out the faults of a script, one at a time. */
import type { Label } from '../../history/drill';
import { hasMajority } from '../../oracles/drill/script';
import { stateOf } from '../../oracles/drill/state';
import { shiftClock } from '../cluster/agent';
import { isAlive } from '../cluster/member';
import { silenceMs } from '../scenarios/scenario';
import { untilHoldersStable } from '../stage/partition';
import type { Stage } from '../stage/stage';
import { Network } from './network';
import { resolveNodeLabel, StepError } from './nodes';
import type { Fault } from './protocol';

export class FaultInjector {
  readonly #labels: readonly Label[];
  readonly #network: Network;
  readonly #clockOffsets = new Map<Label, number>();
  /** For each frozen node, the timer after which the others drop it. */
  readonly #frozen = new Map<Label, NodeJS.Timeout>();
  #queue: Promise<void> = Promise.resolve();

  constructor(
    private readonly stage: Stage,
    private readonly names: ReadonlyMap<Label, string>,
  ) {
    this.#labels = [...names.keys()];
    this.#network = new Network(stage, this.#labels);
  }

  inject(fault: Fault): Promise<void> {
    this.#queue = this.#queue.then(() => this.#inject(fault));
    return this.#queue;
  }

  /** Gives the invariants time to see the state that the script has left. */
  async finish(): Promise<void> {
    await this.#queue;
    // If the script ended by killing a leader, wait for the next election, since it may produce two leaders.
    if (hasMajority(this.stage.history, stateOf(this.stage.timeline))) await this.stage.untilRolesAreHeld();
    await this.#watchInvariants();
  }

  /**
   * Undoes the faults, for checks that need a connected cluster. Dead nodes normally stay down if a majority is up, since a restart could
   * hide a loss.
   */
  async recover(): Promise<void> {
    const { cluster, history } = this.stage;
    await this.#thaw([...this.#frozen.keys()]);
    for (const [label, offsetMs] of this.#clockOffsets) if (offsetMs !== 0) await this.#shiftClock(label, 0);
    await this.#network.heal();
    const down = this.#labels.filter((label) => !cluster.up.includes(label));
    // With a write workload, always restart: acknowledged writes may be on a dead node's disk.
    if (down.length >= cluster.up.length || history.drill.expressions.write || history.drill.consistency) await this.#restart(down);
  }

  async #inject(fault: Fault): Promise<void> {
    const labelOf = (node: string) => resolveNodeLabel(node, this.names);
    const labelsOf = (nodes: readonly string[]) => nodes.map(labelOf);
    if (fault.step === 'cut' || fault.step === 'cut_link' || fault.step === 'heal') {
      if (this.#network.isCut) await this.#watchInvariants();
      if (fault.step === 'heal') return this.#network.heal();
      if (fault.step === 'cut_link') return this.#network.cutLink(labelOf(fault.link[0]), labelOf(fault.link[1]), fault.traffic);
      // Refresh the holders: they determine which side notices last, and the script's last call may have changed them.
      if (this.stage.history.drill.invariants.length > 0) await this.stage.watch.now();
      const noticing = fault.noticed === true ? this.#labels : labelsOf(fault.noticed || []);
      return this.#network.cut(fault.sides.map(labelsOf), noticing, fault.traffic);
    }
    const labels = [...new Set(labelsOf(fault.nodes))];
    if (labels.length === 0) throw new StepError(`\`${fault.step}\` got an empty list, so there would be no fault. Give it a node.`);
    await this.#watchInvariants();
    switch (fault.step) {
      case 'kill':
      case 'stop':
        this.#expect(labels, fault.step === 'kill' ? ['up', 'frozen'] : ['up'], fault.step);
        await Promise.all(labels.map((label) => this.#end(label, fault.step === 'stop')));
        return this.#network.untilNoticed();
      case 'restart':
        return this.#restart(labels, fault.emptiesDisk);
      case 'freeze':
        this.#expect(labels, ['up'], fault.step);
        return this.#freeze(labels);
      case 'thaw':
        this.#expect(labels, ['frozen'], fault.step);
        return this.#thaw(labels);
      case 'shift_clock':
        this.#expect(labels, ['up'], fault.step);
        for (const label of labels) await this.#shiftClock(label, fault.byMs);
    }
  }

  /** Samples the invariants now, since the next fault could end a violation before a periodic look sees it. */
  async #watchInvariants(): Promise<void> {
    if (this.stage.history.drill.invariants.some(({ kind }) => kind === 'always')) await this.stage.watch.now();
    await untilHoldersStable(this.stage);
  }

  #expect(labels: readonly Label[], states: readonly string[], step: string): void {
    for (const label of labels) {
      const { state } = this.stage.cluster.member(label);
      if (!states.includes(state))
        throw new StepError(`\`${step}\` needs a node that is ${states.join(' or ')}, but :${label} is ${state}.`);
    }
  }

  async #end(label: Label, isGraceful: boolean): Promise<void> {
    const { cluster } = this.stage;
    this.stage.step(`${label} ${isGraceful ? 'stops gracefully' : 'is killed'}`);
    const ended = isGraceful ? cluster.stop(label) : cluster.kill(label);
    // Signal a frozen VM directly: `kill` first asks the VM for its OS child processes, and would get no reply.
    if (this.#frozen.has(label)) cluster.member(label).node.vm.signal('SIGKILL');
    await ended;
    this.#forgetFreeze(label);
  }

  /** Restarts the nodes. All are started before waiting for the boots to finish, since a boot may wait for a quorum. */
  async #restart(labels: readonly Label[], emptiesDisk = false): Promise<void> {
    const { cluster, traits } = this.stage;
    const alive = labels.filter((label) => isAlive(cluster.member(label)));
    await Promise.all(alive.map((label) => this.#end(label, !this.#frozen.has(label))));
    // `:global` on a new node would wait for a frozen peer.
    for (const label of this.#frozen.keys()) this.#network.drop(label);
    if (emptiesDisk) for (const label of labels) await cluster.emptyDisk(label);
    await cluster.load(labels);
    for (const [index, label] of labels.entries()) {
      if (index > 0) await cluster.sleep(traits.bootGapMs);
      const offsetMs = this.#clockOffsets.get(label);
      if (offsetMs) await cluster.race(cluster.member(label).node.call(shiftClock, { offsetMs }));
      this.stage.step(`${label} restarts${emptiesDisk ? ' with an empty disk' : ''}`);
      await cluster.start([label]);
    }
    await cluster.booted();
    const failed = labels.find((label) => !cluster.up.includes(label));
    if (failed) throw new StepError(`:${failed} did not start again.`);
    await this.#network.untilJoined();
    await cluster.sleep(traits.warmUpMs);
  }

  async #freeze(labels: readonly Label[]): Promise<void> {
    const { cluster, watch } = this.stage;
    // Let the current look finish, so that none is left waiting on a frozen node.
    await watch.now();
    for (const label of labels) {
      this.stage.step(`${label} is frozen`);
      cluster.setFrozen(label, true);
      this.#frozen.set(label, setTimeout(() => cluster.signal.aborted || this.#network.drop(label), silenceMs).unref());
    }
  }

  async #thaw(labels: readonly Label[]): Promise<void> {
    for (const label of labels) {
      this.stage.step(`${label} wakes up`);
      clearTimeout(this.#frozen.get(label));
      this.stage.cluster.setFrozen(label, false);
    }
    await this.#watchInvariants();
    const mustRejoin = labels.some((label) => this.#network.isDropped(label));
    for (const label of labels) this.#forgetFreeze(label);
    if (mustRejoin) await this.#network.untilJoined();
  }

  #forgetFreeze(label: Label): void {
    clearTimeout(this.#frozen.get(label));
    this.#frozen.delete(label);
    this.#network.readmit(label);
  }

  /** Shifts add up, and a shift by 0 corrects the clock. */
  async #shiftClock(label: Label, byMs: number): Promise<void> {
    const offsetMs = byMs === 0 ? 0 : (this.#clockOffsets.get(label) ?? 0) + byMs;
    const jump = `jumps ${Math.abs(byMs) / 1000} s ${byMs > 0 ? 'ahead' : 'back'}`;
    this.stage.step(`the clock of ${label} ${offsetMs === 0 ? 'is corrected' : jump}`);
    this.#clockOffsets.set(label, offsetMs);
    await this.stage.cluster.shiftClock(label, offsetMs);
  }
}
