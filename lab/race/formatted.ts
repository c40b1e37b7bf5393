/** Formats the race files of a result, so that `mix format` leaves a saved one alone. */
import type { LabNode } from '../nodes/node';
import { request } from '../nodes/protocol';
import type { RaceFailure, ScenarioResult } from './result';

const format = request<{ text: string }, string>('Netsplit.Source', 'format');

export async function withFormattedFiles(result: ScenarioResult, node: LabNode): Promise<ScenarioResult> {
  const formatted = async (failure: RaceFailure): Promise<RaceFailure> => {
    const { raceFile } = failure;
    if (!raceFile) return failure;
    // After an interrupt the node may be gone. Keep the unformatted text, so that the failure is still reported.
    const text = await node.call(format, { text: raceFile.text }).catch(() => raceFile.text);
    return { ...failure, raceFile: { ...raceFile, text } };
  };
  return { ...result, failures: await Promise.all(result.failures.map(formatted)) };
}
