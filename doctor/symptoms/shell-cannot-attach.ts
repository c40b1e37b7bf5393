/** The log lines of a symptom: a remote shell or tool cannot attach to a running node. */
import { peerOf, shellFailedForms } from '../log/context';
import { wrongCookie } from '../log/known/handshake';
import { illegalHost } from '../log/known/names';
import { certain, findNearby, likely, possible, withDistinguishingValue } from '../log/log-line';
import { hostOf, isIpv6 } from '../log/node-names';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './shell-cannot-attach.md';

export const shellCannotAttach: Symptom = symptomOf(page, [
  {
    origin: 'Elixir: IEx, Kernel.CLI; OTP: user_drv.erl; relx: nodetool',
    causes: ['shell-target-not-running', 'shell-cookie-differs', 'shell-name-kind-differs'],
    forms: shellFailedForms,
    isVague: true,
    suggests(seen, log) {
      const peer = peerOf(seen);
      if (findNearby(seen, illegalHost, log, 12) || log.all(wrongCookie).length > 0) return [];
      if (peer !== undefined && hostOf(peer) === undefined) return [likely('name-without-host'), possible('shell-target-not-running')];
      if (hostOf(peer) === '') return [withDistinguishingValue(peer, certain('name-variable-empty'))];
      return [
        ...(isIpv6(hostOf(peer)) ? [likely('ipv6-without-inet6'), likely('shell-without-inet6')] : []),
        possible('shell-target-not-running'),
        possible('shell-cookie-differs'),
        possible('shell-name-kind-differs'),
      ];
    },
    leavesOpen: 'The shell is not told why it failed. Add the log of the server, which alone shows a wrong cookie.',
  },
]);
