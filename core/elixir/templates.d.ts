declare module '*.ex' {
  const text: string;
  export default text;
}
declare module '*.exs' {
  const text: string;
  export default text;
}
