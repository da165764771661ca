# needs: ../node/bucket.sh backrest.sh
# Reads each object of the restorable span back from S3, once, in a unit of its own, so that no proof waits for it.
# A verdict is `NAME STAMP ok`, `NAME STAMP bad`, or `NAME STAMP unread TIME WHY`, and counts until the stamp changes. Only wrong content is
# `bad`: an error of S3 never is. The archive keeps the verdicts in `verdicts.gz`, for the next primary. Without it all is read again.
Reader=holdfast-read-back

# reading LIMIT ARGUMENT...: runs pgBackRest for at most LIMIT, and prints its output and its errors.
reading() { timeout -v -k 10 "$1" pgbackrest --stanza=db --log-level-console=off --log-level-stderr=error "${@:2}" 2>&1; }

# unread WHY: prints the verdict of a failed attempt.
unread() { echo "unread $EPOCHSECONDS $({ grep -m 1 -o 'HTTP request failed.*' <<<"$1" || echo "$1"; } | tr -s ' \n' ' ' | cut -c 1-150)"; }

# read_backup LABEL: `verify` exits with 0 whatever it finds, counts S3's errors as "other", and does not say why it cannot load a
# manifest (`verifyManifestFile` in pgBackRest's verify.c). Without `--job-retry=0` it waits 15 s for each file that it cannot get.
read_backup() {
  local said
  said=$(reading 12h verify --set="$1" --job-retry=0 --verbose --output=text | sed -n '/backup: \|ERROR\|No usable\|^timeout/,$p')
  [[ $said != *'checked: 0'* ]] || said=$(reading 10m manifest --set="$1" | grep -E '^ *(ERROR|\w+Error):')
  if [[ $said == *'status: valid'* ]]; then
    echo ok
  # A restore needs only one of the manifest's two copies.
  elif [[ $said =~ (missing|invalid):\ [1-9] || $(grep -cE '^ *(Checksum|Format|JsonFormat|Assert|FileMissing)Error:' <<<"$said") == 2 ]]; then
    echo bad
  else
    unread "$said"
  fi
}

# is_intact NAME CHECKSUM: whether `file` has that segment, whose first page has its own position at byte 8 (`XLogPageHeaderData`), or
# the same history as the primary.
is_intact() {
  if [[ $1 == *.history ]]; then
    [ ! -s "$Wal/$1" ] || cmp -s "$Wal/$1" file
  else
    [ "$(sha1sum <file)" = "$2  -" ] && (($(od -An -t d8 -j 8 -N 8 file) == 16#${1:8:8}${1:22:2}000000))
  fi
}

# read_wal NAME CHECKSUM: `verify` cannot read a chosen segment.
read_wal() {
  local said
  if said=$(reading 10m archive-get "$1" "$PWD/file"); then
    if is_intact "$@"; then echo ok; else echo bad; fi
  elif [[ $said =~ zst\ error|in\ compressed\ data ]]; then
    echo bad
  else
    unread "$said"
  fi
}

# read_back: prints a verdict for each object on standard input. It ends after four minutes, so that the next run begins with the newest.
read_back() {
  local name stamp sum
  while ((SECONDS < 240)) && read -r name stamp _ sum; do
    echo "$name $stamp $(if [[ $name == *-* ]]; then read_backup "$name"; else read_wal "$name" "$sum"; fi </dev/null)"
  done
}

# load_verdicts: writes the archive's and the reader's verdicts on the listed objects to the file `verdicts`, and to the file `sound` the
# objects that are neither empty nor bad.
load_verdicts() {
  : >$Work/stored.gz && : >>$Work/read || return
  ! grep -q '^verdicts.gz ' $Work/listed || s3 "$Folder/verdicts.gz" -m 60 -o $Work/stored.gz || return
  { cat $Work/read; gzip -dc $Work/stored.gz 2>/dev/null; } |
    awk 'FILENAME != "-" { listed[$1 $2]; next } ($1 $2) in listed && $3 ~ /^(ok|bad|unread)$/' $Work/listed - | sort -u >$Work/verdicts || return
  awk 'FILENAME == ARGV[1] { if ($3 == "bad") bad[$1]; next } $3 > 0 && !($1 in bad)' $Work/verdicts $Work/listed >$Work/sound
}

# store_verdicts: fails unless the archive has all that the reader has found.
store_verdicts() { [ ! -s $Work/read ] || { gzip <$Work/verdicts >$Work/stored.gz && put "$Folder/verdicts.gz" $Work/stored.gz >/dev/null; }; }

# start_reader: reads the span's objects that have no verdict. An object that could not be read waits for an hour. A unit does not inherit
# this script's locale. pgBackRest's errors quote damaged bytes, and grep withholds a line that is not valid in its locale (grep(1),
# `--binary-files`).
start_reader() {
  awk -v since=$((EPOCHSECONDS - 3600)) 'FILENAME == ARGV[1] { if ($3 != "unread" || $4 > since) known[$1] = 1; next } !known[$1]++' \
    $Work/verdicts $Work/span >$Work/queue || return
  [ ! -s $Work/queue ] || systemd-run -q --collect --unit=$Reader --description='Reads the archive back' --uid=postgres --nice=19 \
    -p CPUWeight=10 -p RuntimeDirectory=$Reader --working-directory=/run/$Reader -E Wal=$Wal -E LC_ALL=C --expand-environment=no \
    -p StandardInput=file:$Work/queue -p StandardOutput=append:$Work/read -p StandardError=journal \
    bash -c "$(declare -f reading unread read_backup is_intact read_wal read_back); read_back"
}

# unreadable: prints an object of the span that three attempts could not read, with the last error.
unreadable() {
  awk 'FILENAME == ARGV[1] { if ($3 != "unread") read[$1]; else { tries[$1]++; why[$1] = $0 }; next }
    ($1 in why) && tries[$1] >= 3 && !($1 in read) { print why[$1]; exit }' $Work/verdicts $Work/span | cut -d ' ' -f 1,5-
}
