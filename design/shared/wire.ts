/** JSON that keeps maps and absent arguments, for the messages between the editor and the planner. */

export const toWire = (value: unknown): string => JSON.stringify(value, (_key, part) => (part instanceof Map ? { $map: [...part] } : part));

export const fromWire = <Value>(text: string): Value =>
  JSON.parse(text, (_key, part) => (part?.$map ? new Map(part.$map) : (part ?? undefined)));
