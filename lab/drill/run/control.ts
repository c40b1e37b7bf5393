/** The control run: a single node without faults. Problems that also occur there are not blamed on clustering. */
import { excerpt, LabError } from '../../error';
import type { DrillHistory, Timeline } from '../../history/drill';
import { writesBeforeOutages } from '../../oracles/drill/availability';
import type { Stage } from '../stage/stage';

type ControlHistory = Pick<DrillHistory, 'clusters'> & { control: Timeline };

/** How long the control runs before the first cluster when the two cannot run concurrently. */
const soloRunMs = 5000;
/** Extra time for the control to reproduce a cluster's crash or failed boot, since its node may have booted later. */
const bootLagMarginMs = 3000;
const catchUpTimeoutMs = 20_000;
/** How many rounds of `change` calls the control makes if it runs before the clusters, whose own count is not yet known. */
const defaultChangeRounds = 16;

export class ControlRun {
  /**
   * Resolves when the node's boot has ended or stalled. With `runsAlone`, resolves only after the control has closed. Undefined before
   * `start`.
   */
  ready: Promise<Stage> | undefined;
  #exercised: Promise<void> | undefined;

  /**
   * With `runsAlone`, the control runs before the clusters, because it would share a store with them. Otherwise it runs throughout the
   * drill.
   */
  constructor(
    private readonly open: () => Promise<Stage>,
    private readonly runsAlone: boolean,
    private readonly onStep: (text: string) => void,
  ) {}

  start(history: ControlHistory): Promise<Stage> {
    this.ready = this.open().then(async (stage) => {
      history.control = stage.timeline;
      await this.#boot(stage);
      if (!this.runsAlone) return stage;
      this.onStep('one node runs alone, as a control');
      if (stage.traffic && stage.cluster.up.length > 0) await this.#exercised;
      await stage.hold(stage.traits.warmUpMs + soloRunMs);
      await this.#changeUpTo(stage, defaultChangeRounds);
      await stage.cluster.close();
      return stage;
    });
    return this.ready;
  }

  /** Runs the control until its uptime exceeds the time of each crash seen only in a cluster, since a timer may have caused the crash. */
  async outlastCrashes(history: ControlHistory): Promise<void> {
    let stage = await this.ready;
    const known = new Set(crashesOf(history.control).map(({ place }) => place));
    const ages = new Map<string, number>();
    for (const { place, at } of history.clusters.flatMap(crashesOf))
      if (!known.has(place)) ages.set(place, Math.min(at, ages.get(place) ?? at));
    const neededMs = Math.max(...ages.values()) + bootLagMarginMs;
    if (!stage || neededMs <= (history.control.events.at(-1)?.at ?? 0) || stage.cluster.up.length === 0) return;
    this.onStep('one node runs alone, to see whether it crashes without a fault too');
    if (this.runsAlone) stage = await this.#boot(await this.open());
    await stage.hold(Math.max(0, neededMs - stage.cluster.now()));
    history.control = stage.timeline;
  }

  /** Makes as many writes on the control as a cluster had made at its outage, since volume alone can cause errors (e.g. a full queue). */
  async outlastOutages(history: DrillHistory): Promise<void> {
    const count = this.runsAlone ? 0 : writesBeforeOutages(history);
    if (count === 0) return;
    this.onStep('one node runs alone, to see whether writes fail without a fault too');
    await (await this.ready)?.writeUpTo(count, catchUpTimeoutMs);
  }

  /**
   * Repeats the `change` calls on the control until it has made `rounds` rounds. Repetition alone can make a call fail (e.g. joining a chat
   * room that is now full) or bring a state field back to its initial value, and that must not be blamed on a fault.
   */
  async outlastChanges(rounds: number): Promise<void> {
    const stage = await this.ready;
    if (stage && !this.runsAlone) await this.#changeUpTo(stage, rounds);
  }

  async #changeUpTo(stage: Stage, rounds: number): Promise<void> {
    const { traffic, cluster } = stage;
    if (!traffic?.round) return;
    await this.#exercised;
    stage.step('the changes are repeated');
    for (const end = cluster.now() + catchUpTimeoutMs; traffic.round < rounds && cluster.now() < end;) await traffic.change();
    await traffic.compare();
    if (await traffic.remove()) await stage.hold(500);
  }

  /**
   * Throws if the application does not run on a single node either, which is bad input rather than a finding. Call it when no node of a new
   * cluster came up.
   */
  async checkRunsAlone({ cluster }: Stage, mixEnv: string): Promise<void> {
    const control = await this.ready;
    const [[first], [alone]] = [cluster.members, control?.cluster.members ?? []];
    if (!control || !first || !alone) return;
    const hasFailed = () => alone.state !== 'up' && alone.state !== 'booting';
    if (!this.runsAlone && !hasFailed()) await control.until(hasFailed, bootLagMarginMs);
    // The control may just be waiting for a quorum, so an unfinished boot there does not by itself show that the application is broken.
    const isWaiting = alone.state === 'booting' || alone.state === 'boot-hung';
    if (alone.state === 'up' || (isWaiting && first.state !== 'boot-hung' && !(this.runsAlone && first.bootError))) return;
    const advice = `the application exits even on one node. Fix it so that \`MIX_ENV=${mixEnv} mix run --no-halt\` keeps running.`;
    // An application's exit reason is just `shutdown`, so look for the crash behind it.
    const crashes = cluster.events.flatMap((event) => (event.type === 'report' && event.report.kind === 'crash' ? [event.report] : []));
    const crash = crashes.filter(({ place }) => place).at(-1) ?? crashes.at(-1);
    const cause = crash && `${crash.module} crashed${crash.place ? ` at ${crash.place.path}:${crash.place.line}` : ''}: ${crash.reason}`;
    throw first.bootError ?? new LabError(`${advice}${excerpt(cause ?? first.exit?.reason ?? first.node.vm.output())}`);
  }

  async #boot(stage: Stage): Promise<Stage> {
    const { cluster } = stage;
    const labels = stage.labels.slice(0, 1);
    await cluster.load(labels);
    await cluster.start(labels);
    const exercise = async () => {
      await cluster.booted();
      await stage.settleAfterBoot();
      await stage.setUp();
    };
    // Ignore errors: the expressions may need a quorum. If they never work, a cluster run reports that.
    this.#exercised = exercise().catch(() => {});
    return stage;
  }
}

/** The crashes in the user's code. */
function crashesOf({ events }: Timeline): readonly { readonly place: string; readonly at: number }[] {
  return events.flatMap((event) => {
    const place = event.type === 'report' && event.report.kind === 'crash' ? event.report.place : undefined;
    return place ? [{ place: `${place.path}:${place.line}`, at: event.at }] : [];
  });
}
