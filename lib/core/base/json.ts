/** A JSON document, as the user wrote it. */
export type Json =
  | null
  | boolean
  | number
  | string
  | readonly Json[]
  | { readonly [key: string]: Json | undefined };

export type JsonObject = { readonly [key: string]: Json | undefined };

export const isJsonObject = (value: Json | undefined): value is JsonObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Removes keys whose value is null, which count as unset, as in Go. Items of lists stay, null or not. */
export const withoutNulls = (value: Json): Json => {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (!isJsonObject(value)) return value;
  const set = Object.entries(value).flatMap(([key, inner]): [string, Json][] =>
    inner === null || inner === undefined ? [] : [[key, withoutNulls(inner)]],
  );
  return Object.fromEntries(set);
};
