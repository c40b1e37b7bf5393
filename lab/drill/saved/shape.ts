/** Typed validators for parsed JSON. Declaring one as `Validator<T>` makes the compiler verify it against `T`. */

/** Returns the validated value without unknown fields, or throws a `ValidationError`. */
export type Validator<T> = (value: unknown) => T;

/** A validation error. The message describes the value expected at `path`. */
export class ValidationError extends Error {
  path = '';
}

export function refine<T>(check: Validator<T>, holds: (value: T) => boolean, expected: string): Validator<T> {
  return (value) => {
    const checked = check(value);
    if (!holds(checked)) throw new ValidationError(expected);
    return checked;
  };
}

const fromPredicate = <T>(holds: (value: unknown) => boolean, expected: string) => refine((value) => value as T, holds, expected);

export const string = fromPredicate<string>((value) => typeof value === 'string', 'a string');
export const number = fromPredicate<number>(Number.isFinite, 'a number');
export const boolean = fromPredicate<boolean>((value) => typeof value === 'boolean', 'true or false');
const anyArray = fromPredicate<readonly unknown[]>(Array.isArray, 'a list');
const plainObject = fromPredicate<Readonly<Record<string, unknown>>>(
  (value) => typeof value === 'object' && value !== null && !Array.isArray(value),
  'an object',
);

export function oneOf<const T extends readonly (string | number)[]>(...values: T): Validator<T[number]> {
  return fromPredicate(
    (value) => values.some((each) => each === value),
    values.length > 1 ? `one of ${values.join(', ')}` : String(values[0]),
  );
}

export function optional<T>(check: Validator<T>): Validator<T | undefined> {
  return (value) => (value === undefined || value === null ? undefined : check(value));
}

function checkAtPath<T>(step: string, check: Validator<T>, value: unknown): T {
  try {
    return check(value);
  } catch (error) {
    if (error instanceof ValidationError) error.path = step + error.path;
    throw error;
  }
}

export function array<T>(check: Validator<T>): Validator<readonly T[]> {
  return (value) => anyArray(value).map((item, index) => checkAtPath(`[${index}]`, check, item));
}

export function record<T>(check: Validator<T>): Validator<Readonly<Record<string, T>>> {
  return (value) =>
    Object.fromEntries(
      Object.entries(plainObject(value)).map(([key, item]) => [key, checkAtPath(`[${JSON.stringify(key)}]`, check, item)]),
    );
}

type Shape = Readonly<Record<string, Validator<unknown>>>;
type OptionalKeys<S extends Shape> = { [K in keyof S]: undefined extends ReturnType<S[K]> ? K : never }[keyof S];
type CheckedObject<S extends Shape> = { [K in Exclude<keyof S, OptionalKeys<S>>]: ReturnType<S[K]> } & {
  [K in OptionalKeys<S>]?: NonNullable<ReturnType<S[K]>>;
};

export function object<S extends Shape>(shape: S): Validator<CheckedObject<S>> {
  return (value) => {
    const given = plainObject(value);
    const entries = Object.entries(shape).map(([key, check]) => [key, checkAtPath(`.${key}`, check, given[key])]);
    return Object.fromEntries(entries.filter(([, checked]) => checked !== undefined));
  };
}

/** A union whose members differ in the value of one field. */
export function taggedUnion<T extends Record<Tag, string>, Tag extends string>(
  tag: Tag,
  members: { [Name in T[Tag]]: Validator<Omit<Extract<T, Record<Tag, Name>>, Tag>> },
): Validator<T> {
  const names = oneOf(...Object.keys(members));
  return (value) => {
    const name = checkAtPath(`.${tag}`, names, plainObject(value)[tag]) as T[Tag];
    return { [tag]: name, ...members[name](value) } as unknown as T;
  };
}

/** A union whose members differ in which field they have. */
export function unionByField<T>(members: Readonly<Record<string, Validator<T>>>): Validator<T> {
  return (value) => {
    const check = Object.entries(members).find(([key]) => key in plainObject(value))?.[1];
    if (!check) throw new ValidationError(`an object with ${Object.keys(members).join(' or ')}`);
    return check(value);
  };
}
