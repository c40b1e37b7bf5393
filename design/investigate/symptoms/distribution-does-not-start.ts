/** The log lines of a symptom: the node exits at boot because the distribution does not start. */
import { rejectedName, shellCommand } from '../log/context';
import { certain, type Log, likely, near, possible, type Sighting, type Suspicion } from '../log/log-line';
import { baseOf, hostOf } from '../log/node-names';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './distribution-does-not-start.md';

const listenError = (...reasons: readonly string[]) => reasons.map((reason) => `register/listen error: :${reason}`);

/** The report that follows the error has the name, unless the log ends before it. */
function causesOfName(seen: Sighting, log: Log, otherwise: readonly Suspicion[]): readonly Suspicion[] {
  const report = log.all(rejectedName).find(({ source, lastLine }) => source === seen.source && lastLine >= seen.line);
  const name = report?.values.name;
  if (name === undefined) return otherwise;
  const host = hostOf(name);
  if (baseOf(name) === '' || host === '') return [certain('name-variable-empty', report)];
  if (/[^\w-]/.test(baseOf(name)) || /\s/.test(name)) return [certain('name-has-invalid-character', report)];
  return [certain(host === undefined ? 'host-has-no-domain' : 'short-name-with-dots', report)];
}

export const distributionDoesNotStart: Symptom = symptomOf(page, [
  {
    forms: ['Invalid node name!'],
    suggests: (seen, log) => causesOfName(seen, log, [likely('name-variable-empty'), likely('name-has-invalid-character')]),
  },
  {
    forms: ["Can't set long node name"],
    suggests: (seen, log) => causesOfName(seen, log, [likely('name-variable-empty'), likely('host-has-no-domain')]),
  },
  { forms: ["Can't set short node name"], suggests: (seen, log) => [certain('short-name-with-dots', near(seen, rejectedName, log))] },
  {
    forms: ['the name <peer> seems to be in use by another Erlang node', 'seems to be in use by another Erlang node'],
    suggests: () => [certain('name-in-use')],
  },
  { forms: listenError('eaddrinuse'), suggests: (seen, log) => [certain('distribution-port-in-use', near(seen, shellCommand, log, 5))] },
  { forms: listenError('econnrefused', 'epmd_close', 'no_reg_reply_from_epmd'), suggests: () => [certain('epmd-not-running')] },
  { forms: listenError('etimedout', 'timeout'), suggests: () => [likely('epmd-blocked-locally')] },
  { forms: listenError('eaddrnotavail', 'eafnosupport'), suggests: () => [certain('listen-address-unavailable')] },
  {
    forms: [
      'erlang.cookie must be accessible by owner only',
      'Failed to create cookie file',
      'Too short cookie string',
      'No home for cookie file',
    ],
    suggests: () => [certain('cookie-file-unusable')],
  },
  {
    forms: ['nodistribution'],
    isVague: true,
    suggests: (seen, log) =>
      causesOfName(seen, log, [possible('epmd-not-running'), possible('name-variable-empty'), possible('name-in-use')]),
    leavesOpen:
      '`nodistribution` ends every failure to start the distribution. The reason is in the lines before it, at the info or notice level.',
  },
]);
