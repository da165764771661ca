# needs: nothing

# server_error UNIT LOG PATTERN: prints `: ` and the last match of the Perl pattern in the server's recent log; nothing without a
# match. LOG is the file that is used without systemd. Quoted text is left out, because it may be a user's data.
server_error() {
  if [ -d /run/systemd/system ]; then timeout 3 journalctl -qb -o cat -n 300 -u "$1"; else tail -n 300 "$2"; fi 2>/dev/null |
    grep -aoP "$3" | tail -n 1 | sed -E "s/(^| )'.*'/ '...'/; s/\",.*\"error\":\"/: /; s/\".*//; s/^/: /" | cut -c 1-160
}
