/** The entry point of `dist/lab.js`. Lab commands load this bundle on demand: see `cli/src/lab/load.ts`. */

export { setAudience } from '../core/lab/advice';
export { setSecretValues } from '../core/text/mask-values';
export { drill, drillMixEnv } from './drill/drill';
export { judgeEarly } from './drill/judge/early';
export { judge } from './drill/judge/judge';
export { htmlOf } from './drill/picture/document';
export { pictureOf } from './drill/picture/picture';
export { drillFileOf } from './drill/saved/drill-file';
export { drillFilesIn, findDrillFiles, planDrillFiles, planExpressions } from './drill/written';
export { LabError } from './error';
export { openLab } from './lab';
export { findProjectRoot } from './nodes/project';
export { planFromTests, resolveTestFile } from './race/from-tests/plan';
export { race } from './race/race';
export { findRaceFiles, planCalls, planFiles, raceFilesIn } from './race/written';
export { drillFromTests } from './two-nodes/drill';
export { verdictOf } from './verify/verdict';
export { verify } from './verify/verify';

/** Loaded on demand, because building its schema would slow the start of every run. */
export const loadHistoryFile = (): Promise<typeof import('./drill/saved/history-file')> => import('./drill/saved/history-file');
