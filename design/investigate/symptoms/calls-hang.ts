/** The log lines of a symptom: calls hang when a node is gone. */
import { possible } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './calls-hang.md';

export const callsHang: Symptom = symptomOf(page, [
  {
    forms: [
      'GenServer.call(<module>, {:set_members,…time out',
      'set_members,…time out',
      'timeout, {GenServer, :call, [<module>, {:set_members',
    ],
    suggests: () => [possible('horde-process-busy')],
  },
]);
