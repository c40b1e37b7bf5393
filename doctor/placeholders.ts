/** Replaces the catalogue's sample names (`MyApp.Repo`, `my_app`) with the project's own, or with obvious placeholders. */

/** Maps sample names to the project's: `MyApp.Repo` → `Shop.Repo`, `my_app` → `shop`, and `my_app@` → the base name of its nodes. */
export type ProjectNameMap = Readonly<Record<string, string>>;

/** `MyApp.Leader` becomes `Shop.Election` if `names` has it, and otherwise `YOUR_LEADER`, which Elixir still parses. */
export function withProjectNames(text: string, names: ProjectNameMap): string {
  return text.replace(
    /\bMyApp\.([A-Z]\w*)|\bmy_app\b(?=(@?))/g,
    (name, role: string = 'App', at: string = '') => names[name + at] ?? names[name] ?? `YOUR_${role.toUpperCase()}`,
  );
}

/** Splits code at its placeholders, which are the parts with an odd index. */
export function splitAtPlaceholders(code: string): readonly string[] {
  return code.split(
    /(?<!\$|\$\{)\b(YOUR_[A-Z_]+|PEER|OTHER_PEER|SETTING|HOST|PORT|APP|SERVICE|NAMESPACE|ACCOUNT|RESOURCE|MODULE|RA_NAME|PROCESS|ADDRESS|POD|CONTAINER|PEER_IP|OS_PID|COOKIE)\b(?!=)/,
  );
}

/** Words in a confirming command that stand for a value: `PEER` is a whole node name. */
export const placeholderNames = [
  'PEER',
  'OTHER_PEER',
  'SETTING',
  'HOST',
  'PORT',
  'SERVICE',
  'NAMESPACE',
  'ACCOUNT',
  'RESOURCE',
  'MODULE',
  'RA_NAME',
  'PROCESS',
] as const;

export type Placeholders = { readonly [name in (typeof placeholderNames)[number]]?: string | undefined };
