/** The log lines of a symptom: the nodes run, but do not connect. */
import { failedConnectionLines } from '../log/known/failed-connection';
import { handshakeLines } from '../log/known/handshake';
import { nameLines } from '../log/known/names';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './nodes-do-not-connect.md';

export const nodesDoNotConnect: Symptom = symptomOf(page, [...nameLines, ...handshakeLines, ...failedConnectionLines]);
