declare module '*.wasm' {
  /** Unpacks the bytes, which the build has compressed. */
  export default function bytes(): Uint8Array;
}
