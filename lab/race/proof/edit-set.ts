/** Collects drafts on top of the proven edits, so that the slow checks run once for all of them. */
import { countWithNoun } from '../../../core/text/words';
import { LabError } from '../../error';
import { checkDraft, findDraft, orReverted } from './candidates';
import { recordCures, recordProof } from './record';
import { Rejection } from './rejection';
import { combineEdits } from './second-cause';
import type { Attempt, Draft, ProofState, ProofTarget } from './state';

export class EditSet<Target extends ProofTarget> {
  /** Each draft builds on those before it. */
  drafts: readonly Draft<Target>[] = [];
  readonly #rewindCode: () => Promise<void>;
  readonly #rewindResults: () => void;

  constructor(private readonly state: ProofState<Target>) {
    this.#rewindCode = state.bench.mark();
    this.#rewindResults = state.judge.mark();
  }

  /** Adds a draft for the finding, unless the present drafts fix it or none of its candidates passes. */
  async add(attempt: Attempt<Target>, isLate: () => boolean): Promise<void> {
    const { judge } = this.state;
    if (this.drafts.some(({ reach }) => judge.mayBeFixedBy(attempt.target, reach)) && (await this.#isGone(attempt))) return;
    const draft = await findDraft(attempt, this.state);
    if (!draft) return;
    const overtaken = this.drafts.filter((earlier) => judge.mayBeFixedBy(earlier.attempt.target, draft.reach));
    this.drafts = [...this.drafts, draft];
    for (const earlier of overtaken) if (!isLate()) await this.#dropIfNeedless(earlier.attempt, draft);
  }

  /** Runs all checks on the drafts together, and records their proofs. If a check fails, takes them all back and returns false. */
  async prove(): Promise<boolean> {
    const { drafts, state } = this;
    if (drafts.length === 0) return true;
    state.progress?.(`Checking ${countWithNoun(drafts.length, 'edit')} with all scenarios and tests`);
    await this.#load([]);
    const rejection = await orReverted(this.#checkTogether(), state);
    this.drafts = [];
    if (rejection) this.#rewindResults();
    else await recordCures(drafts, state);
    return !rejection;
  }

  async #checkTogether(): Promise<undefined> {
    const { drafts, state } = this;
    const { bench, judge, tests } = state;
    const edits = drafts.map(({ edit }) => edit);
    const whole = { ...edits.reduce(combineEdits), callers: edits.flatMap(({ callers = [] }) => callers) };
    await bench.apply(whole);
    const callers = await bench.watchCallers(whole);
    await judge.rerun(
      drafts.map(({ attempt }) => attempt.target),
      'full',
    );
    await judge.verifyNoRegressions(drafts.map(({ reach }) => reach));
    judge.accept();
    const proofs = new Map<Draft<Target>, readonly string[]>();
    for (const draft of drafts) {
      const own = await judge.proofIfAlreadyFixed(draft.attempt.target);
      if (!own) throw new Rejection(`${draft.attempt.target.name} is not fixed.`);
      proofs.set(draft, own);
    }
    await bench.onNodes((vm) => callers.collect(vm));
    const failing = await tests.compare([...new Set(drafts.flatMap(({ reach }) => reach.tests))], () => bench.apply(whole), callers);
    if (failing) throw new Rejection(failing.reason);
    bench.accept(whole);
    tests.accept();
    const together = drafts.length > 1 ? [`it was checked together with ${countWithNoun(drafts.length - 1, 'other edit')}`] : [];
    for (const [draft, own] of proofs) recordProof({ ...draft, edit: callers.annotate(draft.edit) }, [...own, ...together], state);
  }

  /** Puts `wider` in the place of the draft for `attempt` if it fixes that finding too, and the drafts after it still pass. */
  async #dropIfNeedless(attempt: Attempt<Target>, wider: Draft<Target>): Promise<void> {
    const { drafts, state } = this;
    state.progress?.(`Trying whether the other edits fix ${attempt.target.name} too`);
    const restoreResults = state.judge.mark();
    const at = drafts.findIndex((draft) => draft.attempt === attempt);
    const kept = drafts.slice(0, at);
    const isWider = (draft: Draft<Target>) => draft.attempt === wider.attempt;
    await this.#load(kept);
    let isNeedless = (kept.some(isWider) || (await this.#redraft(wider, kept))) && (await this.#isGone(attempt));
    for (const later of drafts.slice(at + 1)) isNeedless &&= isWider(later) || (await this.#redraft(later, kept));
    if (isNeedless) this.drafts = kept;
    else {
      await this.#load(drafts);
      restoreResults();
    }
  }

  /** Builds a draft again on the present code, and appends it to `kept` if it passes. */
  async #redraft({ attempt, edit }: Draft<Target>, kept: Draft<Target>[]): Promise<boolean> {
    const { state } = this;
    const same = (await state.judge.editsFor(attempt.target, state.bench.texts)).find(({ title }) => title === edit.title);
    const draft = same && (await orReverted(checkDraft(attempt, same, state), state));
    if (!draft || draft instanceof LabError) return false;
    kept.push(draft);
    return true;
  }

  async #isGone({ target }: Attempt<Target>): Promise<boolean> {
    const { judge } = this.state;
    if (judge.isGone(target)) return true;
    await judge.rerun([target], 'quick');
    judge.accept();
    return judge.isGone(target);
  }

  /** Goes back to the proven edits and their results, and applies `drafts` without a check. */
  async #load(drafts: readonly Draft<Target>[]): Promise<void> {
    this.#rewindResults();
    await this.#rewindCode();
    if (drafts.length === 0) return;
    const whole = drafts.map(({ edit }) => edit).reduce(combineEdits);
    await this.state.bench.apply(whole);
    this.state.bench.accept(whole);
  }
}
