/** Stands in for the types of `@exodus/bytes`, which would make Node's globals visible in `core`. */
export declare function getBOMEncoding(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' | null;
