/** The settings of the test helper that a written race runs without. */
import type { LabNode } from '../nodes/node';
import { type NoArgument, request } from '../nodes/protocol';

const agent = 'Netsplit.Race.SkippedSettings';
const watch = request<NoArgument, boolean>(agent, 'watch');
const listPlaces = request<NoArgument, readonly string[]>(agent, 'places');
const stoppedRead = request<NoArgument, { place: string; app: string; key: string } | null>(agent, 'stopped_read');

/** Call it before a schedule's setup. Returns whether there is anything to watch. */
export async function watchSettings(nodes: readonly LabNode[]): Promise<boolean> {
  return (await Promise.all(nodes.map((node) => node.call(watch, {})))).includes(true);
}

/** Call it after the setup. */
export async function skippedSettingNotices(nodes: readonly LabNode[]): Promise<readonly string[]> {
  const places = await Promise.all(nodes.map((node) => node.call(listPlaces, {})));
  return places
    .flat()
    .map((place) => `The lab skips ${place}, which sets the application environment. If a race needs it, set it in the setup.`);
}

/** Says why the schedule cannot be judged, if a call read a skipped setting. */
export async function stoppedReadMessage(nodes: readonly LabNode[]): Promise<string | undefined> {
  const read = (await Promise.all(nodes.map((node) => node.call(stoppedRead, {})))).find(Boolean);
  if (!read) return undefined;
  return (
    `the calls read ${read.key} of ${read.app}, and the lab skips ${read.place}, which sets it for your tests. They were stopped at that read. ` +
    `Add \`:erpc.multicall([node() | Node.list()], Application, :put_env, [${read.app}, ${read.key}, VALUE])\` to the setup.`
  );
}
