/** The log lines of a symptom: the node exits at boot because the distribution does not start. */
import { longOrShortNamesLine, rejectedName, shellCommand } from '../log/context';
import { certain, findAdjacent, findNearby, type Log, type LogMatch, likely, possible, type Suspicion } from '../log/log-line';
import { baseOf, hostOf } from '../log/node-names';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './distribution-does-not-start.md';

/**
 * Builds the templates of a listen error. Old releases print the raw format string and its arguments at boot. A container's log can have
 * the reason on the line before its heading.
 */
const listenError = (...reasons: readonly string[]) =>
  reasons.flatMap((reason) => [
    `register/listen error: :${reason}`,
    `register/listen error: ~<word>~n", [<resource>, ${reason}]`,
    `^${reason} Protocol 'inet<word>': register/listen error:$`,
  ]);

/** Narrows down the cause from the rejected name in the report after the error. Returns `otherwise` if the log lacks that report. */
function causesOfName(seen: LogMatch, log: Log, otherwise: readonly Suspicion[]): readonly Suspicion[] {
  const report = findAdjacent(seen, rejectedName, log, 0, 60);
  const name = report?.values.name;
  if (name === undefined) return otherwise;
  const host = hostOf(name);
  if (baseOf(name) === '' || host === '') return [certain('name-variable-empty', report)];
  if (/[^\w-]/.test(baseOf(name)) || /\s/.test(name)) return [certain('name-has-invalid-character', report)];
  if (host === undefined && seen.text.includes('long node name')) return [certain('host-has-no-domain', report)];
  const kind = report && findAdjacent(report, longOrShortNamesLine, log, 0, 6);
  if (host?.includes('.') && kind?.text.includes('short')) return [certain('short-name-with-dots', report)];
  // The name is well formed, so prefer the causes that are not about a malformed name.
  const others = otherwise.filter(({ cause }) => !['name-variable-empty', 'name-has-invalid-character'].includes(cause));
  if (host === undefined && kind?.text.includes('long')) return [...others, possible('host-has-no-domain', report)];
  return others.length > 0 ? others : otherwise;
}

export const distributionDoesNotStart: Symptom = symptomOf(page, [
  {
    origin: 'OTP: net_kernel.erl',
    causes: ['name-variable-empty', 'name-has-invalid-character'],
    forms: ['Invalid node name!'],
    suggests: (seen, log) => causesOfName(seen, log, [likely('name-variable-empty'), likely('name-has-invalid-character')]),
  },
  {
    origin: 'OTP: net_kernel.erl',
    causes: ['name-variable-empty', 'host-has-no-domain'],
    forms: ["Can't set long node name"],
    suggests: (seen, log) => causesOfName(seen, log, [likely('name-variable-empty'), likely('host-has-no-domain')]),
  },
  {
    origin: 'OTP: net_kernel.erl',
    causes: ['short-name-with-dots'],
    forms: ["Can't set short node name"],
    suggests: (seen, log) => [certain('short-name-with-dots', findNearby(seen, rejectedName, log))],
  },
  {
    origin: 'OTP: net_kernel.erl',
    causes: ['name-in-use'],
    forms: [
      'the name <peer> seems to be in use by another Erlang node',
      'seems to be in use by another Erlang node',
      'inet_tcp…{error, duplicate_name}',
    ],
  },
  {
    origin: 'OTP: net_kernel.erl',
    causes: ['distribution-port-in-use'],
    forms: listenError('eaddrinuse'),
    suggests: (seen, log) => [certain('distribution-port-in-use', findNearby(seen, shellCommand, log, 5))],
  },
  {
    origin: 'OTP: net_kernel.erl',
    causes: ['epmd-not-running', 'network-not-ready', 'epmd-blocked-locally'],
    forms: [...listenError('econnrefused'), 'register error: {{badmatch, {error, econnrefused}}'],
    suggests: () => [likely('epmd-not-running')],
  },
  { origin: 'OTP: erl_epmd.erl', causes: ['epmd-refuses-node'], forms: listenError('epmd_close', 'no_reg_reply_from_epmd') },
  {
    origin: 'OTP: net_kernel.erl',
    causes: ['epmd-blocked-locally'],
    forms: listenError('etimedout', 'timeout'),
    suggests: () => [likely('epmd-blocked-locally')],
  },
  { origin: 'OTP: net_kernel.erl', causes: ['listen-address-unavailable'], forms: listenError('eafnosupport') },
  {
    origin: 'OTP: net_kernel.erl',
    causes: ['listen-address-unavailable', 'network-not-ready'],
    forms: listenError('eaddrnotavail'),
    suggests: () => [likely('listen-address-unavailable')],
  },
  {
    origin: 'OTP: net_kernel.erl',
    causes: ['network-not-ready', 'epmd-blocked-locally'],
    forms: listenError('enetunreach', 'enetdown', 'ehostunreach'),
    suggests: () => [likely('network-not-ready')],
  },
  {
    origin: 'OTP: net_kernel.erl',
    causes: ['listen-option-rejected', 'listen-address-unavailable'],
    forms: ['register/listen error:'],
    isVague: true,
  },
  {
    origin: 'OTP: net_kernel.erl, erl_distribution.erl',
    causes: ['distribution-module-missing'],
    forms: ["Protocol 'inet<word>': not supported", "net_sup, {shutdown, {failed_to_start_child, <module>, {'EXIT', {undef,"],
    suggests: () => [likely('distribution-module-missing')],
  },
  {
    origin: 'OTP: auth.erl',
    causes: ['cookie-file-unusable'],
    forms: [
      'erlang.cookie must be accessible by owner only',
      'Failed to create cookie file',
      'Too short cookie string',
      'No home for cookie file',
    ],
  },
  {
    origin: 'OTP: net_kernel.erl',
    causes: ['epmd-not-running', 'name-variable-empty', 'name-in-use', 'name-has-invalid-character'],
    forms: ['nodistribution'],
    isVague: true,
    suggests: (seen, log) =>
      causesOfName(seen, log, [
        possible('epmd-not-running'),
        possible('name-variable-empty'),
        possible('name-in-use'),
        possible('name-has-invalid-character'),
      ]),
    leavesOpen:
      '`nodistribution` ends every failure to start the distribution. The reason is in the lines before it, at the info or notice level.',
  },
]);
