/** Proves an edit by running the tests again with it, on one node and on two. */
import { existsSync, mkdtempSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { countWithNoun } from '../../core/text/words';
import { LabError } from '../error';
import type { Lab } from '../lab';
import { request } from '../nodes/protocol';
import type { Vm } from '../nodes/vm';
import { failedAssertion } from '../oracles/steps/assertions';
import { differentAnswers, skipsComparison } from '../oracles/steps/same-answers';
import { CallerWatch } from '../race/proof/callers';
import { unexercisedConflictOf, verdictsOf } from '../race/proof/doubts';
import type { ConflictProbes, Edit, Fix, RejectedEdit, WithheldEdit } from '../race/proof/edit';
import { Rejection } from '../race/proof/rejection';
import { verdictOf } from '../race/proof/tests';
import { loadEdited } from '../race/proof/workbench';
import type { Cause } from './examine';
import type { TestDrillOptions } from './result';
import { runSession } from './session';
import type { StoreSurvey, SurveyOptions } from './survey';

const compile = request<{ directory: string; files: readonly { file: string; text: string }[] }, readonly string[]>(
  'Netsplit.Edit',
  'compile_into',
);

const listReached = request<{ ids: readonly string[] }, readonly string[]>('Netsplit.Race.Covered', 'reached');

export class EditProver {
  /** The file contents after all proven edits, keyed by path. */
  readonly texts = new Map<string, string>();
  #turn = 0;

  constructor(
    private readonly lab: Lab,
    private readonly options: TestDrillOptions & SurveyOptions,
    private readonly testFiles: readonly string[],
    private readonly before: StoreSurvey,
  ) {}

  async fix(cause: Cause, edits: readonly Edit[]): Promise<Fix> {
    const tried: RejectedEdit[] = [];
    let withheld: WithheldEdit | undefined;
    for (const { probed, ...edit } of edits) {
      this.options.progress?.(`Trying the edit: ${edit.title}`);
      try {
        const callers = new CallerWatch(edit.callers);
        const { proof, reached } = await this.#prove(cause, edit, callers, probed);
        const doubt = unexercisedConflictOf(probed?.conflicts ?? [], reached, 'test');
        if (doubt) {
          withheld ??= { ...doubt, edit: callers.annotate(edit) };
          throw new Rejection(doubt.reason);
        }
        for (const { path: file, after } of edit.files) this.texts.set(file, after);
        return { status: 'proven', edit: callers.annotate(edit), proof, turn: this.#turn++, tried };
      } catch (error) {
        if (this.lab.signal.aborted) return { status: 'unproven', tried, stopped: 'the run was interrupted.' };
        if (!(error instanceof Rejection || error instanceof LabError)) throw error;
        tried.push({ title: edit.title, reason: error.message.split('\n')[0] ?? '' });
      }
    }
    return { status: 'unproven', ...verdictsOf(tried, withheld) };
  }

  /** Describes the passing test runs and the conflicts that they reached, or throws a `Rejection` that says why the edit is no fix. */
  async #prove(cause: Cause, edit: Edit, callers: CallerWatch, probed: ConflictProbes | undefined) {
    const { lab, before } = this;
    const failed = cause.trial;
    const noise = before.tried.get(failed.test.id)?.reproductions.flatMap((each) => each.noise);
    const inMirror = (file: string) => path.resolve(lab.project.compiledIn, file);
    for (const { path: file, before: text } of edit.files) {
      if (!file.endsWith('.ex')) throw new Rejection(`the lab cannot try an edit of ${file}, which is no compiled module.`);
      const running = this.texts.get(file) ?? (existsSync(inMirror(file)) ? readFileSync(inMirror(file), 'utf8') : undefined);
      if (running !== text) throw new Rejection(`${file} has changed since the run began. Run again.`);
    }
    const texts = new Map([...this.texts, ...edit.files.map(({ path: file, after }) => [file, after] as const), ...(probed?.texts ?? [])]);
    const files = [...texts].map(([file, text]) => ({ file: inMirror(file), text }));
    const directory = mkdtempSync(path.join(lab.directory, 'edited-'));
    let modules: readonly string[] | undefined;
    let problem: string | undefined;
    let testVm: Vm | undefined;
    const reached = new Set<string>();
    await lab.haltNodes();
    await lab.database?.restore(lab.database.initial);
    const session = await runSession(lab, this.options, {
      choose: async (vm) => {
        testVm = vm;
        return this.testFiles;
      },
      edit: async (vm: Vm) => {
        modules ??= await vm.call(compile, { directory, files });
        await vm.call(loadEdited, { directory, modules, pauses: false });
        // Every test runs on this node alone first.
        if (vm === testVm) await callers.start(vm, true);
      },
      afterwards: async (run) => {
        const trial = await run(failed.test, failed.placement);
        problem = trial.spoiled ?? (trial.placement.repeats ? differentAnswers(trial, noise) : failedAssertion(trial))?.text;
        if (skipsComparison(trial, cause)) problem ??= 'The test now ends before their answers are compared.';
        if (!testVm) return;
        await callers.collect(testVm);
        // Every test has run on this node alone, so it has reached all that the other node has.
        if (probed) for (const id of await testVm.call(listReached, { ids: probed.conflicts.map((each) => each.id) })) reached.add(id);
      },
    });
    if (!session || session.stopped) throw new Rejection(session?.stopped?.message ?? 'no test ran.');
    const { runs, causes, inconclusive, unexplained } = session.survey;
    const passing = new Set(runs.flatMap(({ test, failure }) => (failure ? [] : [test.id])));
    const broken = before.runs.find(({ test, failure }) => !failure && !passing.has(test.id))?.test;
    if (broken) throw new Rejection(`the test at ${broken.path}:${broken.line} starts to fail.`);
    if (problem) throw new Rejection(`the nodes still differ. ${problem}`);
    const known = [...before.causes.values()].map(({ write }) => write.store);
    const left = [...causes.values()].find(({ write }) => causes.size >= known.length - this.#turn || !known.includes(write.store));
    const failing = [...unexplained].find(([id, { blame }]) => blame !== 'test' && !before.unexplained.has(id))?.[1];
    const other = (left ?? failing)?.trial.test ?? [...inconclusive.values()].find(({ id }) => !before.inconclusive.has(id));
    if (other) throw new Rejection(`the test at ${other.path}:${other.line} does not pass on two nodes.`);
    const verdict = verdictOf('this drill', passing.size, runs.filter(({ failure }) => failure).length);
    const proof = `${verdict}: the test at ${failed.test.path}:${failed.test.line} passes on two nodes, and ${countWithNoun(passing.size, 'test')} on one as before.`;
    return { proof, reached };
  }
}
