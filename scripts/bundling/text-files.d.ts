/** Reads a file with LF line endings and without a byte order mark. */
export declare const readText: (file: string) => string;
/** Copies a file or a folder, converting CRLF to LF in text files. */
export declare function copyWithLf(from: string, to: string): void;
