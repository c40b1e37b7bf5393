/** Returns the `apps_path` in the text of an umbrella's `mix.exs`, or undefined for any other project. */
export function appsPathOf(mix: string): string | undefined {
  // Ignore an `apps_path` that is commented out.
  const path = /^[^#\n]{0,500}\bapps_path:\s*"([^"\n]{1,200})"/m.exec(mix)?.[1];
  return path?.replace(/^\.\/|\/$/g, '');
}
