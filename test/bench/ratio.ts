/** Prints a ratio, and fails the benchmark if it is over its limit. */
export function reportRatio(what: string, value: number, base: number, unit: string, limit = Number.POSITIVE_INFINITY): void {
  const [ratio, digits] = [value / base, unit === 's' || value < 10 ? 2 : 0];
  const verdict = Number.isFinite(limit) ? `, ${ratio > limit ? 'OVER' : 'within'} the limit of ${limit}` : '';
  console.log(`${what}: ${value.toFixed(digits)} / ${base.toFixed(digits)} ${unit} = ${ratio.toFixed(2)}${verdict}`);
  if (ratio > limit) process.exitCode = 1;
}
