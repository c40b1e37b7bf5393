/** Drives one `mix test` process: runs the tests on its VM alone, then runs trials with a second node. */
import path from 'node:path';
import { excerpt, LabError } from '../error';
import { type BlockedAccess, blockedAccessAdvice } from '../history/fence';
import type { Placement, Store, Test, TestRun, Trial } from '../history/steps';
import type { Lab } from '../lab';
import { startError } from '../nodes/explain';
import type { LabNode } from '../nodes/node';
import { resume } from '../nodes/project';
import { event, type NoArgument, request } from '../nodes/protocol';
import { AgentError, type Vm } from '../nodes/vm';
import { StoreUsage } from '../oracles/steps/usage';
import { failedSuiteError, runControl } from '../race/control-suite';
import { OutOfTime, type Stop, stopOf } from '../stop';
import type { TestDrillOptions } from './result';
import { StoreSurvey, type SurveyOptions } from './survey';

const install = request<{ directory: string }, { hasWeb: boolean; unfollowed: readonly string[] }>('Netsplit.Steps', 'install');
const serve = request<{ home: string; temporary: string }, null>('Netsplit.Steps', 'serve');
const startDistribution = request<{ name: string; cookie: string }, number>('Netsplit.Steps', 'distribute');
const adoptSecondNode = request<{ name: string }, null>('Netsplit.Steps', 'adopt');
const runTrial = request<{ id: string; placement: Placement }, TestRun>('Netsplit.Steps', 'trial');
const listStores = request<NoArgument, readonly Store[]>('Netsplit.Steps', 'stores');
const finish = request<NoArgument, null>('Netsplit.Steps', 'finish');
const suiteReady = event<null>('suite_ready');
const testRan = event<TestRun>('test_ran');

/** A safety net, since a project may disable ExUnit's per-test timeout. Far longer than that timeout's default. */
const trialTimeoutMs = 300_000;

const differences = 'intercepts the calls to stores, and runs one test at a time after it has loaded them all';

export interface SessionPlan {
  /** Returns the arguments of `mix test`, or `undefined` to run none. */
  choose(vm: Vm): Promise<readonly string[] | undefined>;
  readonly allowsNoTests?: boolean;
  /** Loads edited code into a VM. Called for both nodes. */
  edit?(vm: Vm): Promise<unknown>;
  /** Runs after all planned trials, unless they were stopped early. */
  afterwards?(trial: (test: Test, placement: Placement) => Promise<Trial>): Promise<void>;
}

export interface Session {
  readonly survey: StoreSurvey;
  readonly unfollowed: readonly string[];
  readonly stopped?: Stop | undefined;
}

export async function runSession(lab: Lab, options: TestDrillOptions & SurveyOptions, plan: SessionPlan): Promise<Session | undefined> {
  const runs: TestRun[] = [];
  const met: BlockedAccess[] = [];
  const fenced = <Run extends TestRun>(run: Run): Run => {
    const blocked = [...lab.fence.blockedAtBoot, ...met.splice(0)];
    return blocked.length > 0 ? { ...run, spoiled: blockedAccessAdvice(blocked).replace(/\.$/, '') } : run;
  };
  lab.fence.onMet = (_node, access) => access.isBoot || met.push(access);
  const temporary = lab.temporaryDirectory();
  let files: readonly string[] | undefined;
  let found = { hasWeb: false, unfollowed: [] as readonly string[] };
  let booting: Promise<LabNode> | undefined;
  let session: Session | undefined;

  const survey = async (vm: Vm) => {
    const survey = new StoreSurvey(runs, new StoreUsage(runs, await vm.call(listStores, {}), found.hasWeb), options);
    const deadline = performance.now() + (options.budgetMs ?? Number.POSITIVE_INFINITY);
    let pairing: Promise<unknown> | undefined;
    const trial = async (test: Test, placement: Placement): Promise<Trial> => {
      if (performance.now() > deadline) throw new OutOfTime();
      pairing ??= booting?.then(async (node) => {
        await lab.joinTests(vm, node, (identity) => vm.call(startDistribution, identity));
        await vm.call(adoptSecondNode, { name: node.name });
      });
      await pairing;
      const run = await vm.call(runTrial, { id: test.id, placement }, trialTimeoutMs);
      return { ...fenced(run), placement };
    };
    session = { survey, unfollowed: found.unfollowed };
    try {
      await survey.run(trial);
      await plan.afterwards?.(trial);
    } catch (error) {
      const stopped = stopOf(error, options.signal);
      if (!stopped && !(error instanceof LabError)) throw error;
      session = { ...session, stopped: stopped ?? { why: 'error', message: explainError(error as LabError) } };
    }
    await vm.call(finish, {}).catch(() => {});
  };

  let surveying: Promise<void> | undefined;
  const testing = lab.mixTest({
    // Run one test at a time, so that each store access can be attributed to one step.
    args: () => files && ['--seed', '0', '--max-cases', '1', ...files],
    fence: lab.fence,
    temporary,
    beforeGuard: async (vm) => {
      files = await plan.choose(vm);
      if (!files) return;
      await plan.edit?.(vm);
      booting = lab.bootBesideTests().then(async (node) => {
        await plan.edit?.(node.vm);
        await node.call(serve, { home: lab.nameOf(0, 'a'), temporary });
        return node;
      });
      // A boot error matters only if a trial needs the second node, and is rethrown there.
      booting.catch(() => {});
    },
    beforeStart: async (vm) => {
      if (!files) return;
      options.progress?.('Running the tests on one node');
      vm.on(testRan, (run) => runs.push(fenced(run)));
      vm.on(suiteReady, async () => {
        await lab.closeFence();
        vm.call(resume, {}).catch(() => {});
      });
      found = await vm.call(install, { directory: path.join(lab.directory, 'recording') });
    },
    afterTests: (vm) => (surveying = survey(vm)),
  });
  // Do not throw yet if `mix test` failed: if its VM died during a trial, the results so far are still returned.
  await Promise.allSettled([testing]);
  await surveying;
  if (session?.stopped) return session;
  const { output } = await testing;
  if (!files) return undefined;
  if (!session) {
    // With an edit, the same tests have already run to their end without it.
    const control = plan.edit ? undefined : await runControl(lab, files, options.progress);
    const problem = 'mix test stopped before the end of the tests.';
    throw control
      ? failedSuiteError(problem, output, Number.POSITIVE_INFINITY, control, differences)
      : new LabError(problem + excerpt(output));
  }
  if (runs.length === 0 && !plan.allowsNoTests)
    throw new LabError(`mix test ran no tests. Check the arguments and the tags.${excerpt(output)}`);
  return session;
}

function explainError(error: LabError): string {
  const isStart = error instanceof AgentError && error.message.startsWith('Could not start application');
  return isStart ? startError(error.withFrames, '', 'b', false, 'test').message : error.message;
}
