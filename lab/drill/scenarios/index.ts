/** The scenarios of a drill. */
import type { ScenarioName } from '../../history/drill';
import { boot } from './boot';
import { bootTogether } from './boot-together';
import { clock } from './clock';
import { consoleJoins } from './console';
import { cut } from './cut';
import { databaseCut } from './database-cut';
import { deploy } from './deploy';
import { freeze } from './freeze';
import { kill } from './kill';
import { killAll } from './kill-all';
import { killInCut } from './kill-in-cut';
import { meet } from './meet';
import { replace } from './replace';
import { rolling } from './rolling';
import type { Scenario } from './scenario';
import { steps } from './steps';

export const scenarios: Readonly<Record<ScenarioName, Scenario>> = {
  boot,
  'boot-together': bootTogether,
  meet,
  console: consoleJoins,
  cut,
  kill,
  'kill-in-cut': killInCut,
  'kill-all': killAll,
  freeze,
  clock,
  rolling,
  replace,
  'database-cut': databaseCut,
  deploy,
  steps,
};

export const scenarioNames = Object.keys(scenarios) as readonly ScenarioName[];

/**
 * Each chain runs in order on one cluster. The chains take about equally long, and can run concurrently. `kill` follows `cut` because some
 * failures need that order.
 */
export const defaultChains: readonly (readonly ScenarioName[])[] = [
  ['boot', 'console', 'cut', 'kill'],
  ['boot-together', 'freeze', 'replace'],
  ['meet', 'rolling', 'clock', 'database-cut'],
];

export const defaultScenarios = scenarioNames.filter((name) => defaultChains.flat().includes(name));
