# needs: nothing
# Finds the declared `Parameters` that are not in effect on this member.

# unapplied_parameters INIT DATA: prints a JSON list of up to 30 names, each with the value that the member has instead, if it has one.
# Patroni omits from postgresql.conf what it cannot parse, and writes a limit or its own default for a value that is out of range
# (postgresql/validator.py; `_process_postgresql_parameters` in its config.py). `postgres -C` accepts some of those values.
unapplied_parameters() {
  local declared refused=''
  declared=$(sed -nE "s/^(Parameters|Shared)='(.*)'$/\2/p" "$1" | jq -sce add) || return
  # Patroni writes names with a dot unchecked, and only a loaded extension can refuse them. `runuser` would log each call.
  ! jq -e 'any(keys[]; contains("."))' <<<"$declared" >/dev/null || refused=$(timeout 2 setpriv --reuid postgres --regid postgres \
    --clear-groups psql -XAtc "select name from pg_file_settings where error > '' and name ~ '\\.'") || return
  # ALTER SYSTEM writes the second file, which overrides the first. Both double each quote and backslash. Patroni rewrites its file in
  # place, and `ident_file` follows the parameters (`write_postgresql_conf` in its postgresql/config.py).
  cat "$2"/postgresql{,.auto}.conf | jq -Rnc --argjson declared "$declared" --arg refused "$refused" '
    def plain: ascii_downcase | {on: 1, true: 1, yes: 1, off: 0, false: 0, no: 0}[.] // tonumber? // .;
    [inputs | capture("^(?<key>[\\w.]+) *= *\u0027(?<value>.*)\u0027$") | .key |= ascii_downcase] | from_entries
    | select(has("ident_file")) | delpaths($refused | split("\n") | map([.])) as $written
    | [$declared | to_entries[] | (.value | tostring | gsub("(?<it>[\u0027\\\\])"; .it + .it)) as $value | $written[.key] as $has
      | select($has == null or ($has != $value and ($has | plain) != ($value | plain))) | {Name: .key, Value: $has[:40]}] | sort_by(.Name)[:30]'
}
